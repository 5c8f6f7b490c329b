package io.distfs.server.repair;

import static io.distfs.server.repair.SimulatedCluster.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.ServerState;
import io.distfs.server.cluster.ServerRoles;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.message.RepairStatus;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Moves for fill levels and failure domains. */
class RebalanceTest {
  private final SimulatedCluster four = new SimulatedCluster(1000, 1000, 1000, 1000);

  @Test
  void fourthServerTakesItsShareAndNoBlockMovesTwice() {
    four.fill(930, 1, 2, 3).run(10);
    assertThat(four.progress().cluster().spreadPercent()).isLessThanOrEqualTo(Topology.SPREAD_STOP);
    assertThat(four.ordersSent).isEqualTo(four.server(4).stored);
    JobProgress result = four.verdicts().rebalance(0);
    assertThat(result.state()).isEqualTo(JobProgress.State.DONE);
    assertThat(result.counts())
        .containsEntry("bytesMoved", four.ordersSent * SimulatedCluster.BLOCK_BYTES);
  }

  @Test
  void smallImbalanceIsEvenedOutOnlyOnCommand() {
    four.fill(80, 1, 2, 3).run(5);
    assertThat(four.ordersSent).isZero();
    four.loop.expedite(true);
    four.run(5);
    assertThat(four.progress().cluster().spreadPercent()).isLessThanOrEqualTo(Topology.SPREAD_STOP);
  }

  @Test
  void rebalancePausesWhileAServerIsSilent() {
    four.fill(900, 1, 2, 3).server(1).running = false;
    four.run(5);
    assertThat(four.ordersSent).isZero();
    assertThat(four.verdicts().rebalance(0).state()).isEqualTo(JobProgress.State.RUNNING);
  }

  @Test
  void rebalanceNeverLowersTheNumberOfDomains() {
    four.inDomains("a", "b", "c", "c").fill(800, 1, 2, 3).run(10);
    assertThat(four.stored()).startsWith(800L, 800L);
    assertThat(four.server(4).stored).isBetween(375L, 400L);
    assertThat(four.verdicts().rebalance(0).detail()).contains("no move helps");
    assertThat(RepairActivities.domainWarnings(four.progress().cluster(), ServerRoles.NORMAL))
        .singleElement()
        .asString()
        .contains("domain c has 2 of 4 voters");
  }

  @Test
  void blocksAreCountedWhileNoOtherDomainHasSpaceForThem() {
    SimulatedCluster cluster =
        new SimulatedCluster(9000, 9000, 9000, 100).inDomains("a", "a", "a", "b");
    cluster.fill(500, 1, 2, 3).run(30);
    assertThat(cluster.verdicts().census().inOneDomain())
        .isEqualTo(500 - cluster.server(4).stored)
        .isPositive();

    cluster.inDomains("a", "a", "a", "a").setReplicas(3);
    cluster.run(30);
    assertThat(cluster.verdicts().census().inOneDomain()).as("with only one domain").isZero();
  }

  @Test
  void newReplicaGoesIntoAnotherDomainIfThatHasSpace() {
    SimulatedCluster cluster =
        new SimulatedCluster(9000, 9000, 9000, 9000, 100)
            .inDomains("a", "b", "a", "b", "c")
            .fill(120, 1, 2);
    cluster.run(5);
    assertThat(cluster.server(5).stored).isEqualTo(95);
    assertThat(cluster.status()).matches(RepairStatus::isWhole);
  }

  /**
   * Any placement, damage and drain ends with the wanted replicas in as many domains as possible,
   * and then rests.
   */
  @Test
  void randomClustersConverge() {
    for (int seed = 0; seed < 150; seed++) {
      Random random = new Random(seed);
      int servers = random.nextInt(2, 8);
      int wanted = random.nextInt(1, servers);
      SimulatedCluster cluster = randomCluster(random, servers);
      cluster.setReplicas(wanted);
      cluster.setState(servers, ServerState.NORMAL.withDraining(true));
      cluster.run(30);
      long orders = cluster.ordersSent;
      long rows = cluster.rowsRead;
      cluster.run(10);
      assertThat(List.of(cluster.ordersSent, cluster.rowsRead))
          .as("seed %d", seed)
          .containsExactly(orders, rows);
      assertThat(cluster.server(servers).stored).as("seed %d", seed).isZero();
      long possible =
          Math.min(wanted, domains(cluster, ids(IntStream.range(1, servers).toArray())));
      for (BlockRow row : cluster.rowsAfter(new BlockId(0), Integer.MAX_VALUE)) {
        assertThat(row.info().servers())
            .as("seed %d", seed)
            .hasSize(wanted)
            .allMatch(row::isIntactOn);
        assertThat(domains(cluster, row.info().servers())).as("seed %d", seed).isEqualTo(possible);
      }
    }
  }

  private static SimulatedCluster randomCluster(Random random, int servers) {
    int blocks = 40;
    List<List<ServerId>> rows =
        Stream.generate(
                () -> ids(random.ints(random.nextInt(1, 8), 1, servers + 1).distinct().toArray()))
            .limit(blocks)
            .toList();
    SimulatedCluster cluster =
        new SimulatedCluster(random.longs(servers, 50, 200).toArray())
            .inDomains(
                random.ints(servers, 0, 5).mapToObj(number -> "d" + number).toArray(String[]::new))
            .fill(blocks, block -> rows.get((int) block - 1));
    for (int block = 1; block <= blocks; block += 2) {
      cluster.markBad(block, random.nextInt(1, servers + 1));
    }
    return cluster;
  }

  private static long domains(SimulatedCluster cluster, List<ServerId> servers) {
    return servers.stream().map(id -> cluster.server(id.value()).domain).distinct().count();
  }
}
