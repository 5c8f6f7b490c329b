package io.distfs.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.InlineTotal;
import io.distfs.rules.row.Limits;
import io.distfs.shared.key.Token;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class InlineCapTest {
  @TempDir private Path directory;

  @Test
  void leaderOffersWriteBehindWithBlocksWhileThereIsSpace() {
    try (SimulatedLeader leader = new SimulatedLeader(directory)) {
      SimulatedSession session = new SimulatedSession(leader, leader.enrol(Token.Role.MOUNT));
      assertThat(session.keepAlive().isInlineFull()).isFalse();

      InlineTotal.plant(leader.store, Limits.INLINE_TOTAL_BYTES_MAX);

      assertThat(session.keepAlive().isInlineFull()).isTrue();
      assertThat(session.keepAlive().hasRoom()).as("for mounts that would write inline").isFalse();

      leader.freeBytes = 1 << 20;
      leader.tick();

      assertThat(session.keepAlive().isInlineFull()).isFalse();
      assertThat(session.keepAlive().hasRoom()).isFalse();
    }
  }
}
