package io.distfs.integration.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.OwnMachine;
import io.distfs.integration.harness.Shell;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whether clients' histories would show it if servers broke a promise. */
@Tag("full")
final class PlantedBugsIT {
  private static final Duration ROUND_MAX = Duration.ofMinutes(4);

  /** Who leads, and what is under way just then, is chance. */
  private static final int ROUNDS = 5;

  /** Two tests, so that each fits into a slice. */
  private static final String OF_BLOCKS = ".*_(COPY|REPACK|COMPACTION)_.*";

  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = OF_BLOCKS)
  void bugOfConsensusIsFound(PlantedBug bug) {
    assertFound(bug);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = OF_BLOCKS)
  void bugOfBlocksIsFound(PlantedBug bug) {
    assertFound(bug);
  }

  private void assertFound(PlantedBug bug) {
    Shell.Output output =
        OwnMachine.run(
            ROUND_MAX.multipliedBy(ROUNDS),
            NemesisMain.class,
            List.of(folder.toString(), "1", Integer.toString(ROUNDS), bug.name()));
    System.out.println(output.text());
    assertThat(output.text()).contains(bug.sign());
  }
}
