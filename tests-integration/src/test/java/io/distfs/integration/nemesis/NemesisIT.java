package io.distfs.integration.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.integration.harness.OwnMachine;
import io.distfs.integration.harness.Shell;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whatever goes wrong with servers, all that clients are answered fits together. */
final class NemesisIT {
  private static final Duration ROUND_MAX = Duration.ofMinutes(4);
  private static final long FIRST_SEED = 1;
  private static final int ROUNDS = 1;
  private static final int ROUNDS_FULL = 100;

  @TempDir private Path folder;

  @Test
  void everyAnswerIsExplainedWhateverGoesWrong() {
    Long wanted = Long.getLong("distfs.nemesis.seed"); // ./run-tests --nemesis SEED
    if (wanted == null) {
      play(FIRST_SEED, ROUNDS);
    } else {
      play(wanted, 1);
    }
  }

  @Test
  @Tag("full")
  void everyAnswerIsExplainedInHundredRounds() {
    play(FIRST_SEED + ROUNDS, ROUNDS_FULL);
  }

  private void play(long first, int rounds) {
    Shell.Output output =
        OwnMachine.run(
            ROUND_MAX.multipliedBy(rounds),
            NemesisMain.class,
            List.of(folder.toString(), Long.toString(first), Integer.toString(rounds)));
    System.out.println(output.text());
    assertThat(output.status()).as(output.text()).isZero();
  }
}
