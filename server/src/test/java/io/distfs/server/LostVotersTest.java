package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.Formatter;
import io.distfs.server.recovery.OtherServers;
import io.distfs.server.recovery.Recovery;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ServerStatus;
import io.distfs.shared.transport.FreePort;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Four of seven voters are lost at once. Five of the nine servers still run, and are no quorum. */
@Tag("full")
class LostVotersTest {
  private static final Duration SOON = Duration.ofMinutes(2);

  @TempDir private Path folder;
  private final List<HostPort> addresses = Stream.generate(FreePort::next).limit(9).toList();
  private final ClusterMap map = Formatter.newCluster(addresses, 3, Instant.EPOCH);
  private final Map<ServerId, ServerAssembly> running = new TreeMap<>();

  @AfterEach
  void stopAll() {
    running.values().forEach(ServerAssembly::close);
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void clusterIsRecoveredFromALearner() throws InterruptedException {
    List<ServerId> all = map.servers().stream().map(ServerInfo::id).toList();
    all.forEach(server -> Formatter.format(data(server), map, server));
    all.forEach(this::start);
    List<ServerId> voters = awaitSevenVoters();
    ServerId learner =
        all.stream().filter(server -> !voters.contains(server)).findFirst().orElseThrow();
    List<ServerId> lost = voters.subList(0, 4);
    try (TestClient client = new TestClient(addresses)) {
      client.open();
      client.create("kept");
      client.verifyAt(address(learner), client.mark());
      lost.forEach(this::stop);
      await()
          .atMost(SOON)
          .until(
              () ->
                  running.keySet().stream()
                      .allMatch(server -> client.cluster(address(server)).leader() == null));
    }

    stop(learner);
    try (DataFolder directory = DataFolder.open(data(learner))) {
      Recovery recovery = new Recovery(directory, StoreSettings.DEFAULT);
      assertThat(OtherServers.requireMinority(directory, recovery.members()))
          .extracting(ServerInfo::id)
          .isEqualTo(lost);
      recovery.asNewCluster();
    }
    List<ServerId> survivors = List.copyOf(running.keySet());
    start(learner);
    await()
        .atMost(SOON)
        .until(() -> survivors.stream().map(this::data).allMatch(DataFolder::isEnded));
    survivors.forEach(this::stop);
    for (ServerId server : Stream.concat(survivors.stream(), lost.stream()).toList()) {
      try (DataFolder directory = DataFolder.open(data(server), DataFolder.Purpose.JOIN)) {
        new Recovery(directory, StoreSettings.DEFAULT)
            .join(OtherServers.successor(directory, address(learner)));
      }
      start(server);
    }

    awaitSevenVoters();
    try (TestClient client = new TestClient(addresses)) {
      client.open();
      assertThatThrownBy(() -> client.create("kept")).hasMessageContaining("EEXIST");
      long index = client.mark();
      assertThat(
              addresses.stream()
                  .map(server -> client.verifyAt(server, index).stateHash())
                  .distinct())
          .hasSize(1);
    }
  }

  private List<ServerId> awaitSevenVoters() {
    try (TestClient client = new TestClient(addresses)) {
      List<ServerStatus> settled =
          await()
              .atMost(SOON)
              .until(
                  () -> client.cluster(address(RunningServers.leader(running))).local().servers(),
                  servers ->
                      servers.stream().filter(ServerStatus::isUp).count() == 9
                          && servers.stream().filter(ServerStatus::voter).count() == 7);
      return settled.stream().filter(ServerStatus::voter).map(ServerStatus::server).toList();
    }
  }

  private Path data(ServerId server) {
    return folder.resolve(server.toString());
  }

  private HostPort address(ServerId server) {
    return addresses.get(server.value() - 1);
  }

  private void start(ServerId server) {
    running.put(
        server, ServerAssembly.start(ServerSettings.of(data(server), address(server)), _ -> {}));
  }

  private void stop(ServerId server) {
    Objects.requireNonNull(running.remove(server)).close();
  }
}
