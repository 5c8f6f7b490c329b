package io.distfs.server.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.id.BlockId;
import io.distfs.shared.message.RepairStatus;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What repair costs the leader, by counts. */
class RepairScaleTest {
  private static SimulatedCluster cluster() {
    return new SimulatedCluster(2_000_000, 2_000_000, 2_000_000);
  }

  @Test
  void memoryIsBoundedWithAHundredThousandBlocks() {
    assertBounded(100_000);
  }

  @Test
  @Tag("full")
  void memoryIsTheSameWithAMillion() {
    assertBounded(1_000_000);
  }

  private static void assertBounded(long blocks) {
    SimulatedCluster cluster = cluster().fill(blocks, 1, 2);
    cluster.ordersHang = true;
    cluster.run(1);
    assertThat(cluster.status()).extracting(RepairStatus::withFewerCopies).isEqualTo(blocks);
    assertThat(cluster.ordersSent).isEqualTo(Orders.BLOCKS_MAX);
    assertThat(cluster.trackedMax).isEqualTo(Backlog.BLOCKS_MAX + Orders.BLOCKS_MAX);
  }

  @Test
  void responsesAloneDriveARepairLargerThanTheBacklog() {
    int blocks = 2 * Backlog.BLOCKS_MAX;
    SimulatedCluster cluster = cluster().fill(blocks, 1, 2);
    cluster.run(1); // one tick, after which the clock stands still
    assertThat(cluster.server(3).stored).isEqualTo(blocks);
    assertThat(cluster.ordersSent).isEqualTo(blocks);
  }

  @Test
  void manyFailingBlocksNeitherStarveOthersNorFillMemory() {
    int blocks = 3 * Backlog.BLOCKS_MAX;
    SimulatedCluster cluster = cluster().fill(blocks, 1, 2);
    cluster.failing = (_, block) -> block.value() < blocks;
    cluster.run(1);
    assertThat(cluster.rowOf(blocks).info().servers()).hasSize(3);
    assertThat(cluster.trackedMax)
        .isLessThanOrEqualTo(Backlog.BLOCKS_MAX + Retries.BLOCKS_MAX + Orders.BLOCKS_MAX);
  }

  @Test
  void idleClusterReadsItsTableOnce() {
    SimulatedCluster cluster = cluster().fill(5_000, 1, 2, 3);
    cluster.run(3_600);
    assertThat(cluster.rowsRead).isEqualTo(5_000);
    assertThat(cluster.ordersSent).isZero();
  }

  @Test
  void lastReplicasAreCopiedFirst() {
    SimulatedCluster cluster =
        cluster()
            .fill(
                500, block -> block == 500 ? SimulatedCluster.ids(1) : SimulatedCluster.ids(1, 2));
    List<BlockId> ordered = new ArrayList<>();
    cluster.failing = (_, block) -> !ordered.add(block);
    cluster.run(1);
    assertThat(ordered).startsWith(new BlockId(500));
  }
}
