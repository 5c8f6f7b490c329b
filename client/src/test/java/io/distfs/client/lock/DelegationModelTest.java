package io.distfs.client.lock;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code -Ddistfs.lease.runs=N} runs more seeds. */
class DelegationModelTest {
  private static final int RUNS = Integer.getInteger("distfs.lease.runs", 50);

  private static void run(DelegationModel.Bug bug) {
    for (long seed = 0; seed < RUNS; seed++) {
      try {
        new DelegationModel(seed, bug).run();
      } catch (AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
  }

  @Test
  void locksExcludeEachOtherAndOnlyHeldOnesAreLost() {
    run(DelegationModel.Bug.NONE);
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void injectedBugIsFound(DelegationModel.Bug bug) {
    assertThatThrownBy(() -> run(bug)).isInstanceOf(AssertionError.class);
  }
}
