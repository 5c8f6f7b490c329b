package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.Formatter;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.KeyedServer;
import io.distfs.shared.transport.FreePort;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers that listen somewhere else after a restart; the second one has a key. */
class NewAddressTest {
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final int KEYED = 1;

  @TempDir private Path folder;
  private final List<HostPort> addresses =
      new ArrayList<>(List.of(FreePort.next(), FreePort.next(), FreePort.next()));
  private final List<ServerAssembly> running = new ArrayList<>();

  @BeforeEach
  void start() {
    ClusterMap map = Formatter.newCluster(addresses, 0, Instant.ofEpochSecond(1_700_000_000));
    for (int i = 0; i < addresses.size(); i++) {
      Formatter.format(data(i), map, new ServerId(i + 1));
      if (i == KEYED) {
        NodeKey _ = NodeKey.loadOrMake(data(i).resolve("key.p12"));
      }
      running.add(server(i, null));
    }
    awaitKnown();
  }

  @AfterEach
  void stop() {
    InProcessCluster.closeAll(running);
  }

  private Path data(int index) {
    return folder.resolve(Integer.toString(index));
  }

  private ServerAssembly server(int index, @Nullable HostPort peer) {
    ServerSettings settings = ServerSettings.of(data(index), addresses.get(index)).withPeer(peer);
    return ServerAssembly.start(settings, failure -> {});
  }

  /** Every server leads or follows, and says where all are. */
  private void awaitKnown() {
    try (TestClient client = new TestClient(addresses)) {
      Awaitility.await()
          .atMost(SOON)
          .ignoreException(FsException.class)
          .untilAsserted(
              () -> {
                for (HostPort address : addresses) {
                  ClusterState state = client.cluster(address);
                  assertThat(state.leader()).isNotNull();
                  assertThat(state.map().servers())
                      .extracting(ServerInfo::address)
                      .isEqualTo(addresses);
                  assertThat(state.local().keyed())
                      .extracting(KeyedServer::address)
                      .containsExactly(addresses.get(KEYED));
                }
              });
    }
  }

  @Test
  void othersFindAServerThatHasMoved() {
    for (int moving : new int[] {0, KEYED}) {
      running.get(moving).close();
      addresses.set(moving, FreePort.next());
      running.set(moving, server(moving, null));
      awaitKnown();
    }
  }

  @Test
  void allHaveMovedAndAreToldOfOne() {
    InProcessCluster.closeAll(running);
    for (int i = 0; i < addresses.size(); i++) {
      addresses.set(i, FreePort.next());
      running.set(i, server(i, i == 0 ? null : addresses.getFirst()));
    }
    awaitKnown();
  }
}
