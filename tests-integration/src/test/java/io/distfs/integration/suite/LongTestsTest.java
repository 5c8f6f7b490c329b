package io.distfs.integration.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;

/** Every test tagged {@code full} is in one part, and in a slice unless it has a short form. */
final class LongTestsTest {
  /** As CLASS#METHOD. */
  private static final List<String> LONG = new ArrayList<>();

  private static final List<String> SHORT = new ArrayList<>();

  @BeforeAll
  static void findTests() throws IOException, ClassNotFoundException {
    List<Path> roots;
    try (Stream<Path> modules = Files.list(Checkout.file(""))) {
      roots = modules.map(one -> one.resolve("target/test-classes")).filter(Files::exists).toList();
    }
    for (Path root : roots) {
      try (URLClassLoader loader = new URLClassLoader(new URL[] {root.toUri().toURL()});
          Stream<Path> files = Files.walk(root)) {
        for (Path file : files.filter(f -> f.toString().matches(".*(Test|IT)\\.class")).toList()) {
          String name = root.relativize(file).toString().replace(".class", "").replace('/', '.');
          addTestsOf(loader.loadClass(name));
        }
      }
    }
  }

  private static void addTestsOf(Class<?> type) {
    if (Modifier.isAbstract(type.getModifiers())) {
      return;
    }
    for (Method test :
        AnnotationSupport.findAnnotatedMethods(
            type, Testable.class, HierarchyTraversalMode.TOP_DOWN)) {
      (isLong(type) || isLong(test) ? LONG : SHORT)
          .add(type.getSimpleName() + "#" + test.getName());
    }
  }

  private static boolean isLong(AnnotatedElement element) {
    return AnnotationSupport.findRepeatableAnnotations(element, Tag.class).stream()
        .anyMatch(tag -> tag.value().equals("full"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"--full", "--part 1/1", "--part 2/9", "--part 1/200"})
  void partsHoldEveryLongTestOnce(String options) {
    List<String> listed = new ArrayList<>(listed(options));
    assertThat(listed.remove("short-tests")).isTrue();
    assertThat(listed).allSatisfy(entry -> assertThat(testsOf(entry)).as(entry).isNotEmpty());
    assertThat(listed.stream().flatMap(entry -> testsOf(entry).stream()))
        .containsExactlyInAnyOrderElementsOf(LONG);
  }

  @Test
  void onlyATestWithAShortFormIsInNoSlice() throws IOException {
    List<String> covered = new ArrayList<>(listed(""));
    for (String line : Files.readAllLines(Checkout.file("scripts/long-tests.txt"))) {
      List<String> fields = List.of(line.split(" "));
      if (!line.startsWith("#") && fields.size() > 2) {
        assertThat(SHORT).contains(fields.get(2));
        covered.add(fields.get(1));
      }
    }
    assertThat(covered.stream().flatMap(entry -> testsOf(entry).stream()))
        .containsExactlyInAnyOrderElementsOf(LONG);
  }

  @Test
  void noPartTakesMuchMoreThanAnHour() {
    assertThat(list("--full").lines().filter(line -> line.startsWith("./run-tests")))
        .isNotEmpty()
        .allMatch(line -> Integer.parseInt(line.replaceAll(".*about | min", "")) <= 70);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--part", "--part 0/3", "--part 4/3", "--slice 2", "--quick --part 1/2"})
  void badChoiceIsRefusedBeforeAnythingRuns(String options) {
    Shell.Output refused = Shell.run(Shell.LIMIT, command(options));
    assertThat(refused.status()).isEqualTo(1);
    assertThat(refused.text()).containsPattern("^run-tests: --\\w+ (wants K/N|and --full exclude)");
  }

  private static List<String> testsOf(String entry) {
    return LONG.stream()
        .filter(test -> test.equals(entry) || test.startsWith(entry + "#"))
        .toList();
  }

  private static List<String> listed(String options) {
    return list(options).lines().filter(line -> line.startsWith(" ")).map(String::strip).toList();
  }

  private static String list(String options) {
    return Shell.ok(command(options));
  }

  private static List<String> command(String options) {
    return List.of("sh", "-c", "\"$0\" --list " + options, Checkout.file("run-tests").toString());
  }
}
