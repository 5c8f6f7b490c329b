package io.distfs.server.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RecoveryConflictTest {
  private static List<RecoveryConflict.Decision> withoutQuorum(RecoveryConflict conflict) {
    return Stream.generate(() -> conflict.next(false))
        .limit(RecoveryConflict.ROUNDS_WITHOUT_QUORUM_MAX)
        .toList();
  }

  @Test
  void loneServerRetiresOnlyAfterTimeForAnElection() {
    assertThat(withoutQuorum(new RecoveryConflict(false)))
        .containsOnlyOnce(RecoveryConflict.Decision.RETIRE)
        .endsWith(RecoveryConflict.Decision.RETIRE);
  }

  @Test
  void memberOfAQuorumOutlastsLaterOutagesAndRestarts() {
    RecoveryConflict conflict = new RecoveryConflict(false);
    assertThat(conflict.next(true)).isEqualTo(RecoveryConflict.Decision.KEEP_SERVING);
    assertThat(withoutQuorum(conflict)).containsOnly(RecoveryConflict.Decision.KEEP_SERVING);
    assertThat(withoutQuorum(new RecoveryConflict(true)))
        .containsOnly(RecoveryConflict.Decision.KEEP_SERVING);
  }
}
