package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.SourceEdit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Whether the simulation's seeds would show it if the product had a bug. */
final class InjectedBugsIT {
  private static final Duration SEARCH_MAX = Duration.ofMinutes(14);
  private static final Pattern FAILURE =
      Pattern.compile(
          "(\\d+) at commit .+ breaks ((?:durability|coherence|confinement|errors|timeouts|accounting|liveness): .*)");

  /** A test for each, which fits into a slice. */
  private static final int SHARES = 9;

  @TempDir private Path directory;

  private Path classesOf(InjectedBug bug) {
    return directory.resolve(bug.name());
  }

  private void inject(InjectedBug bug) throws IOException {
    Files.createDirectory(classesOf(bug));
    if (!bug.edits().isEmpty()) {
      SourceEdit.compile(bug.edits(), classesOf(bug));
    }
  }

  private String search(InjectedBug bug, String seeds, String... options) {
    List<String> arguments =
        Stream.concat(Stream.of("--bug", bug.name(), seeds), Stream.of(options)).toList();
    // Most searches end within fifty seeds.
    List<String> jvm = arguments.contains("--shrink") ? List.of() : List.of(SimulationJvm.BRIEF);
    String text =
        SimulationJvm.withoutPasses(
            new SimulationJvm(classesOf(bug), jvm)
                .run(SEARCH_MAX, SimulationMain.class, arguments)
                .text());
    System.out.println(bug + ": " + text);
    assertThat(text).as(bug.name()).containsPattern(FAILURE);
    return text;
  }

  @Test
  void aSimpleBugIsFoundAndShrunk() throws IOException {
    InjectedBug bug = InjectedBug.named("NOREAD");
    inject(bug);

    assertThat(shrunk(bug, firstStaleRead(bug))).hasSizeBetween(2, 10);
  }

  /**
   * Of a shared file. A stale cache can also show in a caller's own tree, even as a breach of
   * coherence, but that may take a long chain of steps, such as a walk that starts a prefetch.
   */
  private String firstStaleRead(InjectedBug bug) {
    for (long from = 1; ; ) {
      MatchResult failure =
          FAILURE.matcher(search(bug, from + "..500")).results().findFirst().orElseThrow();
      if (failure.group(2).startsWith("coherence: no order explains")) {
        return failure.group(1);
      }
      from = Long.parseLong(failure.group(1)) + 1;
    }
  }

  @Tag("full")
  @TestFactory
  Stream<DynamicTest> bugsOfShare1AreFound() {
    return searches(1);
  }

  @Tag("full")
  @TestFactory
  Stream<DynamicTest> bugsOfShare2AreFound() {
    return searches(2);
  }

  @Tag("full")
  @TestFactory
  Stream<DynamicTest> bugsOfShare3AreFound() {
    return searches(3);
  }

  @Tag("full")
  @TestFactory
  Stream<DynamicTest> bugsOfShare4AreFound() {
    return searches(4);
  }

  @Tag("full")
  @TestFactory
  Stream<DynamicTest> bugsOfShare5AreFound() {
    return searches(5);
  }

  @Tag("full")
  @TestFactory
  Stream<DynamicTest> bugsOfShare6AreFound() {
    return searches(6);
  }

  @Tag("full")
  @TestFactory
  Stream<DynamicTest> bugsOfShare7AreFound() {
    return searches(7);
  }

  @Tag("full")
  @TestFactory
  Stream<DynamicTest> bugsOfShare8AreFound() {
    return searches(8);
  }

  @Tag("full")
  @TestFactory
  Stream<DynamicTest> bugsOfShare9AreFound() {
    return searches(9);
  }

  /** Every ninth bug, so that the slow subjects spread over all shares. */
  private Stream<DynamicTest> searches(int share) {
    List<InjectedBug> bugs = InjectedBug.all();
    return IntStream.range(0, bugs.size())
        .filter(index -> index % SHARES + 1 == share)
        .mapToObj(bugs::get)
        .map(bug -> DynamicTest.dynamicTest(bug.name(), () -> assertFound(bug)));
  }

  private void assertFound(InjectedBug bug) throws IOException {
    inject(bug);
    assertThat(search(bug, bug.seeds())).contains("To repeat it");
  }

  @ParameterizedTest
  @MethodSource("io.distfs.integration.simulation.InjectedBug#released")
  void aFixCanBeTakenBack(InjectedBug bug) throws IOException {
    SourceEdit.compile(bug.edits(), directory);

    assertThat(directory).isDirectoryRecursivelyContaining("glob:**.class");
  }

  @Tag("full")
  @ParameterizedTest
  @MethodSource("io.distfs.integration.simulation.InjectedBug#released")
  void aFaultOfAReleaseShrinksToThirtySteps(InjectedBug bug) throws IOException {
    inject(bug);
    assertThat(shrunk(bug, bug.seeds())).hasSizeLessThanOrEqualTo(30);
  }

  private List<Step> shrunk(InjectedBug bug, String seeds) {
    String text = search(bug, seeds, "--shrink");
    return Scenario.parse(text.substring(text.lastIndexOf("\n# "))).steps();
  }
}
