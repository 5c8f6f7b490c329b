package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.server.InProcessCluster;
import io.distfs.server.Polling;
import io.distfs.server.TestClient;
import io.distfs.server.assembly.LiveSettings;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.ServerReport;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A fourth server has a replica of a block that was committed with three. */
@InSimulatedTime
class StrayReplicaTest {
  private static final Duration SOON = Duration.ofSeconds(90);
  private static final ServerId FOURTH = new ServerId(4);
  private static final LiveSettings LIVE =
      new LiveSettings(
          Duration.ofSeconds(6), LiveSettings.DEFAULT.domain(), LiveSettings.DEFAULT.scrubPeriod());

  private final InProcessCluster cluster;

  StrayReplicaTest(InProcessCluster cluster) {
    this.cluster = cluster.smallDisks().live(_ -> LIVE);
  }

  @Test
  void strayIsReportedAndDeleted() {
    TestClient client = cluster.format(4, 3).startAll().newClient();
    client.open();
    Polling.untilSuccessful(
        SOON, () -> assertThat(reports(client)).hasSize(4).noneMatch(ServerReport::opening));
    byte[] bytes = "data".repeat(20_000).getBytes(StandardCharsets.US_ASCII);
    InodeId file = client.create("file");
    BlockId block = client.grantBlock();
    List<ServerId> chain = cluster.ids().subList(1, 4);
    List<ServerId> listed = cluster.ids().subList(0, 3);
    assertThat(client.writeBlock(block, bytes, cluster.addresses().getFirst(), chain).failed())
        .isEmpty();
    assertThat(client.commit(file, block, bytes, listed, 3).errno()).isEqualTo(Errno.OK);

    cluster.stop(FOURTH);
    cluster.start(FOURTH);

    Polling.untilSuccessful(
        SOON,
        () ->
            assertThatThrownBy(() -> client.readBlock(cluster.address(FOURTH), block, 0, 1))
                .hasMessageContaining("ENOENT"));
    Polling.untilSuccessful(
        SOON, () -> assertThat(reports(client).mapToLong(ServerReport::blocks).sum()).isEqualTo(3));
  }

  private Stream<ServerReport> reports(TestClient client) {
    return client.cluster(cluster.address(cluster.leader())).reports().stream()
        .map(ClusterState.Member::report);
  }
}
