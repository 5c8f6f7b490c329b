package io.distfs.server.repair;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The limit of {@code rebalance-rate}. */
final class RebalanceRateTest {
  private final SimulatedCluster cluster = new SimulatedCluster(1000, 1000, 1000, 1000);

  @Test
  void rebalanceKeepsToTheRateEvenOnCommandAndEndsOnceItIsLifted() {
    cluster.fill(800, 1, 2, 3).rebalanceBytesPerSecond = 5L * SimulatedCluster.BLOCK_BYTES;
    long _ = cluster.loop.expedite(true);
    cluster.run(20);
    assertThat(cluster.server(4).stored).isBetween(90L, 101L);

    cluster.rebalanceBytesPerSecond = 0;
    cluster.run(20);
    assertThat(cluster.server(4).stored).isGreaterThan(550);
  }

  @Test
  void rateBelowOneBlockStillMovesBlocks() {
    cluster.fill(800, 1, 2, 3).rebalanceBytesPerSecond = SimulatedCluster.BLOCK_BYTES / 4;
    cluster.run(40);
    assertThat(cluster.server(4).stored).isBetween(9L, 11L);
  }

  @Test
  void healingIsNotLimited() {
    cluster.fill(400, 1, 2).rebalanceBytesPerSecond = 1;
    cluster.run(5);
    assertThat(cluster.server(3).stored + cluster.server(4).stored).isGreaterThanOrEqualTo(400);
  }
}
