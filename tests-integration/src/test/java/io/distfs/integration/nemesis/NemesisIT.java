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
  /** With the start of its cluster, the checks of the data services and the return of all space. */
  private static final Duration ROUND_MAX = Duration.ofMinutes(8);

  /** Has drains and bit rot, which only some seeds have. */
  static final long DEFAULT_SEED = 2;

  /** A hundred rounds in one test would not fit into a part of the full run. */
  private static final int ROUNDS_PER_TEST = 25;

  @TempDir private Path folder;

  @Test
  @Tag("alone")
  void everyAnswerIsExplainedWhateverGoesWrong() {
    play(DEFAULT_SEED, 1);
  }

  /** ./run-tests takes the seed from the commit's hash, or from {@code --nemesis SEED}. */
  @Test
  @Tag("alone")
  void everyAnswerIsExplainedInTheChosenRound() {
    play(Long.getLong("distfs.nemesis.seed", 1), 1);
  }

  @Test
  @Tag("full")
  void everyAnswerIsExplainedInRounds1To25() {
    play(DEFAULT_SEED + 1, ROUNDS_PER_TEST);
  }

  @Test
  @Tag("full")
  void everyAnswerIsExplainedInRounds26To50() {
    play(DEFAULT_SEED + 26, ROUNDS_PER_TEST);
  }

  @Test
  @Tag("full")
  void everyAnswerIsExplainedInRounds51To75() {
    play(DEFAULT_SEED + 51, ROUNDS_PER_TEST);
  }

  @Test
  @Tag("full")
  void everyAnswerIsExplainedInRounds76To100() {
    play(DEFAULT_SEED + 76, ROUNDS_PER_TEST);
  }

  @Test
  @Tag("full")
  void everyAnswerIsExplainedWhileClassesChange() {
    play(Scenario.CLASS_SEED_FIRST, Scenario.CLASS_SEEDS);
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
