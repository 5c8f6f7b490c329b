package io.distfs.server;

import io.distfs.server.assembly.ServerParts;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.Formatter;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.raft.ReplicatedState;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.transport.FreePort;
import io.distfs.shared.transport.OtherUsers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whoever leads keeps silent sessions for the same time, whatever its own file says. */
class SessionAgreementTest {
  private static final Duration SOON = Duration.ofSeconds(30);

  @TempDir private Path folder;
  private final List<HostPort> addresses =
      List.of(FreePort.next(), FreePort.next(), FreePort.next());
  private final ClusterMap map =
      Formatter.newCluster(addresses, 0, Instant.ofEpochSecond(1_700_000_000));
  private final List<ServerAssembly> running = new ArrayList<>();
  private final Queue<MetadataState> states = new ConcurrentLinkedQueue<>();

  private final ServerParts watched =
      new ServerParts() {
        @Override
        public ReplicatedState state(ReplicatedState usual) {
          states.add((MetadataState) usual);
          return usual;
        }
      };

  @AfterEach
  void stopAll() {
    running.forEach(ServerAssembly::close);
    running.clear();
    states.clear();
  }

  private void start(int... seconds) {
    for (ServerInfo server : map.servers()) {
      int index = server.id().value() - 1;
      ServerSettings settings =
          new ServerSettings(
              folder.resolve(server.id().toString()),
              server.address(),
              0,
              0,
              StoreSettings.DEFAULT,
              Duration.ofSeconds(seconds[index]),
              OtherUsers.REFUSED);
      running.add(ServerAssembly.start(settings, watched, failure -> {}));
    }
  }

  private void awaitTold(int seconds) {
    try (TestClient client = new TestClient(addresses)) {
      client.open();
      Awaitility.await()
          .atMost(SOON)
          .until(() -> client.keepAlive().sessionMillis() == 1000 * seconds);
    }
  }

  @Test
  void sessionTimeoutCountsWhenItIsTheSameOnAllServers() {
    for (ServerInfo server : map.servers()) {
      Formatter.format(folder.resolve(server.id().toString()), map, server.id());
    }
    start(20, 20, 20);
    Awaitility.await()
        .atMost(SOON)
        .until(
            () ->
                states.size() == addresses.size()
                    && states.stream().allMatch(state -> state.sessionTerm() != null));
    stopAll();
    start(50, 60, 70);
    awaitTold(20);
    stopAll();
    start(60, 60, 60);
    awaitTold(60);
  }
}
