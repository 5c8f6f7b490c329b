package io.distfs.server;

import io.distfs.server.assembly.ServerParts;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.raft.ReplicatedState;
import io.distfs.shared.id.ServerId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whoever leads keeps silent sessions for the same time, whatever its own file says. */
class SessionAgreementTest {
  private static final Duration SOON = Duration.ofSeconds(30);

  @AutoClose private InProcessCluster cluster;
  private final Queue<MetadataState> states = new ConcurrentLinkedQueue<>();

  private final ServerParts watched =
      new ServerParts() {
        @Override
        public ReplicatedState state(ReplicatedState usual) {
          states.add((MetadataState) usual);
          return usual;
        }
      };

  @BeforeEach
  void format(@TempDir Path folder) {
    cluster = new InProcessCluster(folder).parts(_ -> watched).format(3, 0);
  }

  private void start(int... seconds) {
    for (ServerId id : cluster.ids()) {
      cluster.sessionTimeout(Duration.ofSeconds(seconds[id.value() - 1])).start(id);
    }
  }

  private void awaitTold(int seconds) {
    try (TestClient client = new TestClient(cluster.addresses())) {
      client.open();
      Awaitility.await()
          .atMost(SOON)
          .until(() -> client.keepAlive().sessionMillis() == 1000 * seconds);
    }
  }

  @Test
  void sessionTimeoutCountsWhenItIsTheSameOnAllServers() {
    start(20, 20, 20);
    Awaitility.await()
        .atMost(SOON)
        .until(
            () ->
                states.size() == cluster.addresses().size()
                    && states.stream().allMatch(state -> state.sessionTerm() != null));
    cluster.stopAll();
    start(50, 60, 70);
    awaitTold(20);
    cluster.stopAll();
    start(60, 60, 60);
    awaitTold(60);
  }
}
