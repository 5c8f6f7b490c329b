package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.SourceEdit;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Whether the simulation's seeds would show it if the product had a bug. */
final class InjectedBugsIT {
  private static final Duration SEARCH_MAX = Duration.ofMinutes(14);

  @TempDir private Path directory;

  private String search(InjectedBug bug, String... options) throws IOException {
    if (!bug.edits().isEmpty()) {
      SourceEdit.compile(bug.edits(), directory);
    }
    List<String> arguments =
        Stream.concat(Stream.of("--bug", bug.name(), bug.seeds()), Stream.of(options)).toList();
    String text =
        SimulationJvm.withoutPasses(
            new SimulationJvm(directory).run(SEARCH_MAX, SimulationMain.class, arguments).text());
    System.out.println(bug + ": " + text);
    assertThat(text)
        .containsPattern("at commit .+ breaks (durability|coherence|errors|accounting|liveness): ");
    return text;
  }

  @Test
  void aSimpleBugIsFoundAndShrunk() throws IOException {
    assertThat(shrunk(InjectedBug.named("NOREAD"))).hasSizeBetween(2, 10);
  }

  @Tag("full")
  @ParameterizedTest
  @MethodSource("io.distfs.integration.simulation.InjectedBug#all")
  void eachBugIsFound(InjectedBug bug) throws IOException {
    assertThat(search(bug)).contains("To repeat it");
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
    assertThat(shrunk(bug)).hasSizeLessThanOrEqualTo(30);
  }

  private List<Step> shrunk(InjectedBug bug) throws IOException {
    String text = search(bug, "--shrink");
    return Scenario.parse(text.substring(text.lastIndexOf("\n# "))).steps();
  }
}
