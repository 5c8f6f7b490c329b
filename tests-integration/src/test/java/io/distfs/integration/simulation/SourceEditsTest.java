package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import io.distfs.integration.coherence.LeaseBug;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.SourceEdit;
import io.distfs.integration.nemesis.PlantedBug;
import io.distfs.integration.takeover.RecoveryBug;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every injected bug still fits the product's source. Most are otherwise used only by long tests,
 * which would notice a change of that source much later.
 */
final class SourceEditsTest {
  private static final Pattern CREATES_AN_EDIT =
      Pattern.compile("new\\s+SourceEdit\\(|SourceEdit::new");

  /** The classes that {@link #editsByBug} draws from. */
  private static final List<Class<?>> BUG_LISTS =
      List.of(
          InjectedBug.class, LeaseBug.class, PlantedBug.class, RecoveryBug.class, ScopeBug.class);

  private static Map<String, List<SourceEdit>> editsByBug() {
    Map<String, List<SourceEdit>> edits = new LinkedHashMap<>();
    InjectedBug.all().forEach(bug -> edits.put(bug.name(), bug.edits()));
    Stream.of(LeaseBug.values()).forEach(bug -> edits.put(bug.name(), bug.edits()));
    Stream.of(PlantedBug.values()).forEach(bug -> edits.put(bug.name(), bug.edits()));
    Stream.of(RecoveryBug.values()).forEach(bug -> edits.put(bug.name(), bug.edits()));
    edits.values().removeIf(List::isEmpty);
    return edits;
  }

  private static Stream<Named<List<SourceEdit>>> cases(Map<String, List<SourceEdit>> edits) {
    return edits.entrySet().stream().map(bug -> named(bug.getKey(), bug.getValue()));
  }

  static Stream<Named<List<SourceEdit>>> allBugs() {
    return cases(editsByBug());
  }

  /** {@code ScenesTest}, {@code PlantedBugTest} and {@link InjectedBugsIT} compile the others. */
  static Stream<Named<List<SourceEdit>>> bugsCompiledNowhereElse() {
    Map<String, List<SourceEdit>> edits = editsByBug();
    Stream.of(LeaseBug.values()).forEach(bug -> edits.remove(bug.name()));
    Stream.of(PlantedBug.values()).forEach(bug -> edits.remove(bug.name()));
    InjectedBug.released().forEach(bug -> edits.remove(bug.name()));
    return cases(edits);
  }

  @ParameterizedTest
  @MethodSource("allBugs")
  void everyEditApplies(List<SourceEdit> edits) throws IOException {
    for (Map.Entry<Path, String> edited : SourceEdit.apply(edits).entrySet()) {
      assertThat(edited.getValue().equals(Files.readString(edited.getKey())))
          .as("%s is unchanged", edited.getKey())
          .isFalse();
    }
  }

  @ParameterizedTest
  @MethodSource("bugsCompiledNowhereElse")
  void editedSourceCompiles(List<SourceEdit> edits, @TempDir Path classes) throws IOException {
    SourceEdit.compile(edits, classes);

    assertThat(classes).isDirectoryRecursivelyContaining("glob:**.class");
  }

  @Test
  void noOtherClassCreatesEdits() throws IOException {
    List<String> creators = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Checkout.file("tests-integration/src/test/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (CREATES_AN_EDIT.matcher(Files.readString(file)).find()) {
          creators.add(file.getFileName().toString().replace(".java", ""));
        }
      }
    }
    creators.removeAll(List.of("ShellChecksTest", getClass().getSimpleName())); // they quote it

    assertThat(creators)
        .as("classes with injected bugs: add a new one to BUG_LISTS and editsByBug")
        .hasSameElementsAs(BUG_LISTS.stream().map(Class::getSimpleName).toList());
  }

  @Test
  void theSearchOrderNamesExistingBugs() {
    assertThat(InjectedBug.all())
        .extracting(InjectedBug::name)
        .containsAll(SearchOrder.NEEDED_ACTIONS.keySet());
  }

  @Test
  void everyListOfInjectedBugsIsPartOfAll() throws ReflectiveOperationException {
    List<String> listed = new ArrayList<>();
    for (Method method : InjectedBug.class.getDeclaredMethods()) {
      if (Modifier.isStatic(method.getModifiers())
          && method.getParameterCount() == 0
          && method.getReturnType() == List.class) {
        method.setAccessible(true);
        for (Object element : (List<?>) method.invoke(null)) {
          if (element instanceof InjectedBug bug) {
            listed.add(bug.name());
          }
        }
      }
    }

    assertThat(InjectedBug.all())
        .extracting(InjectedBug::name)
        .doesNotHaveDuplicates()
        .hasSameElementsAs(listed);
  }
}
