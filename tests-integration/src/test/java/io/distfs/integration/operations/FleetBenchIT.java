package io.distfs.integration.operations;

import static io.distfs.integration.harness.Json.JSON;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.benchmark.fleet.Phase;
import io.distfs.benchmark.fleet.PhaseResult;
import io.distfs.integration.harness.Checkout;
import io.distfs.integration.harness.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.MappingIterator;

/** The short form of {@code benchmarks/fleet-bench}. */
@Tag("alone")
final class FleetBenchIT {
  @Test
  void twentyClientsSeeNoErrorAndCauseNoElection(@TempDir Path directory) throws IOException {
    Path output = directory.resolve("phases.json");
    Shell.bash(
        "'%s' --clients 20 --json | tee '%s'"
            .formatted(Checkout.file("benchmarks/fleet-bench"), output));

    List<PhaseResult> results;
    try (MappingIterator<PhaseResult> all =
        JSON.readerFor(PhaseResult.class).readValues(output.toFile())) {
      results = all.readAll();
    }
    assertThat(results)
        .hasSameSizeAs(Phase.values())
        .allMatch(PhaseResult::passed)
        .allMatch(result -> result.operations() >= 20);
    assertThat(of(results, Phase.FAILOVER).elections()).isPositive();
    assertThat(of(results, Phase.IDLE).commands()).as("commands of idle clients").isLessThan(20);
    assertThat(of(results, Phase.IDLE).requests()).containsKey("leased_keep_alive");
    PhaseResult build = of(results, Phase.BUILD);
    assertThat(build.lightFiles()).isPositive();
    assertThat(build.commands())
        .as("builds are written behind")
        .isBetween(1L, build.operations() / 5);
  }

  private static PhaseResult of(List<PhaseResult> results, Phase phase) {
    return results.stream()
        .filter(result -> result.phase().equals(phase.label()))
        .findAny()
        .orElseThrow();
  }
}
