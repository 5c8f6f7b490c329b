package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** See docs/internals/simulation.md. */
final class SimulationIT {
  private static final Duration SHORT_MAX = Duration.ofMinutes(14);
  private static final Duration LONG_MAX = Duration.ofMinutes(115);
  private static final int SEEDS = 50;

  @TempDir private Path directory;

  private void assertPass(Duration limit, List<String> runs, int count, String... options) {
    Shell.Output output =
        new SimulationJvm(directory, List.of(options)).run(limit, SimulationMain.class, runs);
    assertThat(output.status()).as(() -> SimulationJvm.withoutPasses(output.text())).isZero();
    assertThat(output.text().lines().filter(line -> line.contains(": passed after ")).count())
        .isEqualTo(count);
  }

  private static List<String> storedScenarios() throws IOException {
    try (Stream<Path> files = Files.list(SimulationJvm.RESOURCES.resolve("regressions"))) {
      return files.map(Path::toString).sorted().toList();
    }
  }

  /** Seeds of every subject share a JVM, because its warm-up takes longer than most of them. */
  @Test
  @Tag("core")
  void fixedSeedsAndStoredScenariosKeepAllInvariants() throws IOException {
    List<String> seeds =
        List.of(
            "1..50",
            "501..510",
            "10001..10025",
            "12001..12025",
            "13001..13050",
            "15001..15005",
            "16001..16010",
            "18001..18020");
    List<String> scenarios = storedScenarios().stream().map(file -> file + ":1").toList();

    assertPass(
        SHORT_MAX,
        Stream.concat(seeds.stream(), scenarios.stream()).toList(),
        195 + scenarios.size());
  }

  @Test
  @Tag("core")
  void aRandomGrantPolicyKeepsAllInvariants() {
    assertPass(
        SHORT_MAX,
        List.of("--random-policy", "51..70", "13051..13055", "16011..16015"),
        30,
        SimulationJvm.BRIEF);
  }

  /** {@code ./run-tests --extended} takes the first of the fresh seeds from the commit's hash. */
  @Test
  void freshSeedsAndEveryOrderOfStoredScenariosKeepAllInvariants() throws IOException {
    long fresh = Long.getLong("distfs.simulation.seed", SEEDS + 1);
    List<String> scenarios = storedScenarios();

    assertPass(
        SHORT_MAX,
        Stream.concat(Stream.of(fresh + ".." + (fresh + SEEDS - 1)), scenarios.stream()).toList(),
        SEEDS + SimulationMain.ORDERS * scenarios.size());
  }

  /** In the opposite order, so that nothing may be left over from the run before. */
  @Test
  void anotherJvmReplaysEachEventOfASeed() {
    // In 4472 a client closes in an outage, and interrupts many threads at once.
    List<String> seeds =
        IntStream.concat(IntStream.rangeClosed(1, 10), IntStream.of(4472))
            .mapToObj(Integer::toString)
            .toList();
    Map<String, List<String>> first = events(1, seeds);
    Map<String, List<String>> second = events(8, seeds.reversed());

    for (String seed : seeds) {
      List<String> one = Objects.requireNonNull(first.get(seed));
      List<String> other = Objects.requireNonNull(second.get(seed));
      int differing = Arrays.mismatch(one.toArray(), other.toArray());
      if (differing >= 0) {
        assertThat(other.get(differing))
            .as("event %d of seed %s", differing, seed)
            .isEqualTo(one.get(differing));
      }
    }
  }

  /** Each list ends with the verdict. */
  private Map<String, List<String>> events(int processors, List<String> seeds) {
    List<String> arguments = Stream.concat(Stream.of("--events"), seeds.stream()).toList();
    Shell.Output output =
        new SimulationJvm(
                directory, List.of(SimulationJvm.BRIEF, "-XX:ActiveProcessorCount=" + processors))
            .run(SHORT_MAX, SimulationMain.class, arguments);
    List<String> runs = List.of(output.text().split("trace hash: .*\n", -1));
    assertThat(runs).as("runs that have ended").hasSize(seeds.size() + 1);
    return IntStream.range(0, seeds.size())
        .boxed()
        .collect(Collectors.toMap(seeds::get, i -> runs.get(i).lines().toList()));
  }

  @Test
  void simulatedNetworkAndLogKeepTheContractOfTheRealOnes() {
    Shell.Output output =
        new SimulationJvm(directory, List.of(SimulationJvm.BRIEF))
            .run(SHORT_MAX, PlatformContract.class, List.of(directory.toString()));

    assertThat(output.status()).as(output.text()).isZero();
  }

  @Test
  @Tag("full")
  void seeds1To5000KeepAllInvariants() {
    assertPass(LONG_MAX, List.of("1..5000"), 5000);
  }

  @Test
  @Tag("full")
  void seeds5001To10000KeepAllInvariants() {
    assertPass(LONG_MAX, List.of("5001..10000"), 5000);
  }

  @Test
  @Tag("full")
  void seeds10001To12000KeepAllInvariants() {
    assertPass(LONG_MAX, List.of("10001..12000"), 2000);
  }

  @Test
  @Tag("full")
  void seeds12001To13000KeepAllInvariants() {
    assertPass(LONG_MAX, List.of("12001..13000"), 1000);
  }

  @Test
  @Tag("full")
  void seeds13001To15000KeepAllInvariants() {
    assertPass(LONG_MAX, List.of("13001..15000"), 2000);
  }

  @Test
  @Tag("full")
  void seeds15001To16000KeepAllInvariants() {
    assertPass(LONG_MAX, List.of("15001..16000"), 1000);
  }

  @Test
  @Tag("full")
  void seeds16001To18000KeepAllInvariants() {
    assertPass(LONG_MAX, List.of("16001..18000"), 2000);
  }

  @Test
  @Tag("full")
  void seeds18001To20000KeepAllInvariants() {
    assertPass(LONG_MAX, List.of("18001..20000"), 2000);
  }
}
