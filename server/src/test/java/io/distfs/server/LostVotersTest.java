package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.server.cluster.DataFolder;
import io.distfs.server.recovery.OtherServers;
import io.distfs.server.recovery.Recovery;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ServerStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Four of seven voters are lost at once. Five of the nine servers still run, and are no quorum. */
@Tag("full")
class LostVotersTest {
  private static final Duration SOON = Duration.ofMinutes(2);

  @AutoClose private InProcessCluster cluster;

  @BeforeEach
  void start(@TempDir Path folder) {
    cluster = new InProcessCluster(folder).patience(SOON).format(9, 3).startAll();
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void clusterIsRecoveredFromALearner() throws InterruptedException {
    List<ServerId> voters = awaitSevenVoters();
    ServerId learner =
        cluster.ids().stream().filter(server -> !voters.contains(server)).findFirst().orElseThrow();
    List<ServerId> lost = voters.subList(0, 4);
    try (TestClient client = new TestClient(cluster.addresses())) {
      client.open();
      client.create("kept");
      client.verifyAt(cluster.address(learner), client.mark());
      lost.forEach(cluster::stop);
      await()
          .atMost(SOON)
          .until(
              () ->
                  cluster.running().keySet().stream()
                      .allMatch(
                          server -> client.cluster(cluster.address(server)).leader() == null));
    }

    cluster.stop(learner);
    try (DataFolder directory = DataFolder.open(cluster.data(learner))) {
      Recovery recovery = new Recovery(directory, StoreSettings.DEFAULT);
      assertThat(OtherServers.requireMinority(directory, recovery.members()))
          .extracting(ServerInfo::id)
          .isEqualTo(lost);
      recovery.asNewCluster();
    }
    List<ServerId> survivors = List.copyOf(cluster.running().keySet());
    cluster.start(learner);
    await()
        .atMost(SOON)
        .until(() -> survivors.stream().map(cluster::data).allMatch(DataFolder::isEnded));
    survivors.forEach(cluster::stop);
    for (ServerId server : Stream.concat(survivors.stream(), lost.stream()).toList()) {
      try (DataFolder directory = DataFolder.open(cluster.data(server), DataFolder.Purpose.JOIN)) {
        new Recovery(directory, StoreSettings.DEFAULT)
            .join(OtherServers.successor(directory, cluster.address(learner)));
      }
      cluster.start(server);
    }

    awaitSevenVoters();
    try (TestClient client = new TestClient(cluster.addresses())) {
      client.open();
      assertThatThrownBy(() -> client.create("kept")).hasMessageContaining("EEXIST");
      long index = client.mark();
      assertThat(
              cluster.addresses().stream()
                  .map(server -> client.verifyAt(server, index).stateHash())
                  .distinct())
          .hasSize(1);
    }
  }

  private List<ServerId> awaitSevenVoters() {
    try (TestClient client = new TestClient(cluster.addresses())) {
      List<ServerStatus> settled =
          await()
              .atMost(SOON)
              .until(
                  () -> client.cluster(cluster.address(cluster.leader())).local().servers(),
                  servers ->
                      servers.stream().filter(ServerStatus::isUp).count() == 9
                          && servers.stream().filter(ServerStatus::voter).count() == 7);
      return settled.stream().filter(ServerStatus::voter).map(ServerStatus::server).toList();
    }
  }
}
