package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.server.InProcessCluster;
import io.distfs.server.Polling;
import io.distfs.server.TestClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.ServerReport;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** A block that its writer never commits. */
@InSimulatedTime
class AbandonedUploadTest {
  private static final Duration SOON = Duration.ofMinutes(1);
  private static final ServerId ONE = new ServerId(1);

  private final InProcessCluster cluster;

  AbandonedUploadTest(InProcessCluster cluster) {
    this.cluster = cluster.smallDisks().sessionTimeout(SOON.multipliedBy(2));
  }

  @Test
  void isSweptSoonAfterItsSessionEndsThoughTheLastPassHadToKeepIt() {
    TestClient client = cluster.format(1, 1).startAll().newClient();
    client.open();
    client.writeBlock(client.grantBlock(), new byte[4096], cluster.address(ONE), List.of());
    cluster.stop(ONE);
    cluster.start(ONE); // which makes a pass
    awaitReport(client, each -> each.store() != null && each.store().uncommittedBlock() != 0);

    assertThat(client.mutate(new Mutation.CloseSession()).errno()).isEqualTo(Errno.OK);

    awaitReport(client, each -> each.blocks() == 0);
  }

  private void awaitReport(TestClient client, Predicate<ServerReport> wanted) {
    Polling.untilSuccessful(
        SOON,
        () ->
            assertThat(client.cluster(cluster.address(ONE)).reports())
                .map(ClusterState.Member::report)
                .anyMatch(wanted));
  }
}
