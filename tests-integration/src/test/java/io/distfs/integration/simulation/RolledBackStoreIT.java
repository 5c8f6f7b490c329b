package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** See docs/internals/deletions.md. */
final class RolledBackStoreIT {
  @TempDir private Path directory;

  @Test
  void metadataThatIsBehindItsBucketChangesNothingThere() {
    String text =
        new SimulationJvm(directory, List.of("-XX:TieredStopAtLevel=1"))
            .run(Duration.ofMinutes(10), RollbackMain.class, List.of())
            .text();

    assertThat(text.lines())
        .as(text)
        .isNotEmpty()
        .containsAll(
            RollbackMain.cases().stream().map(each -> each.getName() + ": passed").toList());
  }
}
