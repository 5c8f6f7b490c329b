package io.distfs.server.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.server.task.WalkCheckpoint;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.RepairStatus;
import java.time.Duration;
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
    assertThat(cluster.loop.watchedBlocks()).isEqualTo(TableTally.WATCHED_MAX);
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

  /** With its first pass done and not counted. */
  private static SimulatedCluster scanned() {
    SimulatedCluster cluster = cluster().fill(20_000, 1, 2, 3);
    cluster.run(1);
    cluster.rowsRead = 0;
    return cluster;
  }

  @Test
  void degradedWriteAndDamageAreCountedAndHealedWithoutAPass() {
    SimulatedCluster cluster = scanned();
    cluster.ordersHang = true;
    cluster.writeDegraded(1);
    cluster.markBad(7, 2);
    assertThat(cluster.status()).as("not yet checked").isNull();
    cluster.stepAfter(Duration.ZERO);
    assertThat(cluster.status()).as("ordered, but not yet counted").isNull();
    cluster.run(2);
    assertThat(cluster.status())
        .isEqualTo(new RepairStatus(0, 1, 1, 3L * SimulatedCluster.BLOCK_BYTES, 0));

    cluster.ordersHang = false;
    cluster.run(60);

    assertThat(cluster.status()).extracting(RepairStatus::isWhole).isEqualTo(true);
    assertThat(cluster.rowOf(20_001).info().servers()).hasSize(3);
    assertThat(cluster.rowsRead).isLessThan(100);
  }

  @Test
  void blockThatCannotBeHealedCausesNoFurtherPass() {
    SimulatedCluster cluster = scanned();
    cluster.failing = (_, block) -> block.value() == 7;
    cluster.markBad(7, 2);
    cluster.changeLeader();
    for (int i = 0; i < 20; i++) {
      cluster.writeDegraded(1, 2);
      cluster.run(3);
    }

    assertThat(cluster.status()).extracting(RepairStatus::withFewerCopies).isEqualTo(1L);
    assertThat(cluster.rowsRead).isLessThan(21_000);
  }

  @Test
  void moreDegradedWritesThanAreWatchedAreEachCountedOnce() {
    SimulatedCluster cluster = scanned();
    cluster.ordersHang = true;
    for (long round = 1; round <= 3; round++) {
      for (int i = 0; i < 3_000; i++) {
        cluster.writeDegraded(1, 2);
      }
      cluster.run(2);
      assertThat(cluster.status())
          .extracting(RepairStatus::withFewerCopies)
          .isEqualTo(round * 3_000);
    }
  }

  @Test
  void routinePassReadsOnePageAStep() {
    SimulatedCluster cluster = scanned();
    cluster.writeDegraded(1, 2);
    cluster.run(600);
    cluster.rowsRead = 0;
    cluster.run(2);
    assertThat(cluster.rowsRead).isEqualTo(2 * TableWalk.PAGE);
  }

  @Test
  void newLeaderContinuesThePassAndStillCountsEveryRow() {
    long next = 2 * TableWalk.PAGE + 1;
    SimulatedCluster cluster =
        cluster()
            .fill(
                20_000,
                block ->
                    block == next || block == next - 1
                        ? SimulatedCluster.ids(1, 2)
                        : SimulatedCluster.ids(1, 2, 3));
    cluster.ordersHang = true;
    cluster.stepAfter(Duration.ZERO);
    cluster.stepAfter(WalkCheckpoint.PERIOD);
    assertThat(cluster.storedWalk().position().toByteArray())
        .asHexString()
        .isEqualTo("010000000000001000");

    cluster.changeLeader();
    cluster.ordersSent = 0;
    cluster.stepAfter(Duration.ZERO);
    assertThat(cluster.ordersSent).isOne();
    assertThat(cluster.status()).isNull();

    cluster.run(1);
    assertThat(cluster.status()).extracting(RepairStatus::withFewerCopies).isEqualTo(2L);
    assertThat(cluster.verdicts().census().listedBytes(new ServerId(1)))
        .isEqualTo(20_000L * SimulatedCluster.BLOCK_BYTES);
    assertThat(cluster.storedWalk().isUnfinished()).isFalse();
  }

  @Test
  void tenTimesTheBlocksTakeAtMostTwelveTimesTheRows() {
    assertThat(rowsToHeal(50_000)).isLessThanOrEqualTo(12 * rowsToHeal(5_000));
  }

  private static long rowsToHeal(int blocks) {
    SimulatedCluster cluster =
        cluster()
            .fill(
                blocks,
                block ->
                    block % 100 == 0 ? SimulatedCluster.ids(1, 2) : SimulatedCluster.ids(1, 2, 3));
    cluster.run(60);
    assertThat(cluster.server(3).stored).isEqualTo(blocks);
    return cluster.rowsRead;
  }

  @Test
  void ordersInFlightGrowWithTheTargetsDisks() {
    SimulatedCluster cluster = cluster().fill(1_000, 1, 2);
    cluster.server(3).repairCopies = 12;
    cluster.ordersHang = true;
    cluster.run(1);
    assertThat(cluster.ordersSent).isEqualTo(12 * Orders.BLOCKS_MAX);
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
