package io.distfs.server.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.key.Token;
import io.distfs.shared.message.AwaitedMount;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The unresponsive mounts, which every response to a probe lists. */
final class AwaitedMountsTest {
  @Test
  void areFoundOncePerTickAndNotPerProbe(@TempDir Path directory) {
    try (SimulatedLeader leader = new SimulatedLeader(directory)) {
      var session = new SimulatedSession(leader, leader.enrol(Token.Role.MOUNT));
      var _ = session.keepAlive();
      IntStream.range(0, 3).forEach(_ -> leader.tick());

      List<AwaitedMount> first = leader.desk().awaited();
      assertThat(first).extracting(AwaitedMount::session).containsExactly(session.id);
      assertThat(leader.desk().awaited()).isSameAs(first);

      var _ = session.keepAlive();
      leader.tick();
      assertThat(leader.desk().awaited()).isEmpty();
    }
  }
}
