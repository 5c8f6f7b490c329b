package io.distfs.server.repair;

import static io.distfs.server.repair.SimulatedCluster.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.ServerState;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.message.LostCopies;
import io.distfs.shared.message.RepairStatus;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Restoring, adding and trimming replicas, and what status says meanwhile. */
class HealingTest {
  private static final ServerState OUT = ServerState.NORMAL.withOut(true);

  private final SimulatedCluster three = new SimulatedCluster(1000, 1000, 1000);
  private final SimulatedCluster four = new SimulatedCluster(1000, 1000, 1000, 1000);

  private static void assertHeal(SimulatedCluster cluster, JobProgress.State state, String detail) {
    JobProgress progress = cluster.verdicts().heal();
    assertThat(progress.detail()).contains(detail);
    assertThat(progress.state()).isEqualTo(state);
  }

  @Test
  void blocksOfASingleServerGetTwoMoreReplicas() {
    three.fill(10, 1).run(1);
    assertThat(three.status())
        .isEqualTo(
            new RepairStatus(
                0, 10, 0, 20L * SimulatedCluster.BLOCK_BYTES, three.progress().bytesPerSecond()));
    three.run(2);
    assertThat(three.stored()).containsOnly(10L);
    assertHeal(three, JobProgress.State.DONE, "every block");
  }

  @Test
  void serverThatLeftTheMapIsReplacedInTheRow() {
    three.fill(1, 9, 2, 1).run(1);
    assertThat(three.rowOf(1).info().servers()).isEqualTo(ids(2, 1, 3));
  }

  @Test
  void silentServerIsWaitedForUntilItIsOut() {
    four.fill(10, 1, 2, 3).server(3).running = false;
    four.run(5);
    assertThat(four.ordersSent).isZero();
    assertHeal(four, JobProgress.State.RUNNING, "server 3 to return");
    four.setState(3, OUT);
    four.run(3);
    assertThat(four.rowOf(1).info().servers()).isEqualTo(ids(1, 2, 4));
    assertHeal(four, JobProgress.State.DONE, "every block");
  }

  @Test
  void withoutATargetTheRowsOfAnOutServerStay() {
    three.fill(10, 1, 2, 3).server(3).running = false;
    three.setState(3, OUT);
    three.run(3);
    assertThat(three.rowOf(1).version()).isZero();
    assertHeal(three, JobProgress.State.FAILED, "no server for another replica");
  }

  @Test
  void healingStopsAtNinetyPercentAndNamesTheFullServer() {
    four.fill(500, 1, 2, 3).server(4).capacity = 100;
    four.server(3).running = false;
    four.setState(3, OUT);
    four.run(5);
    assertThat(four.server(4).stored).isEqualTo(90);
    assertHeal(four, JobProgress.State.FAILED, "server 4 is too full");
  }

  @Test
  void badReplicaIsRestoredInPlaceAndMovedOnlyIfThatFails() {
    four.fill(2, 1, 2, 3).markBad(1, 2);
    four.markBad(2, 2);
    four.failing = (server, block) -> server.value() == 2 && block.value() == 2;
    four.run(1);
    assertThat(four.rowOf(1).info().servers()).isEqualTo(ids(1, 2, 3));
    assertThat(four.rowOf(1).bad()).isEmpty();
    assertThat(four.rowOf(2).info().servers()).isEqualTo(ids(1, 3, 4));
  }

  @Test
  void lostBlockKeepsItsReplicasAndBacksOffUntilACommand() {
    three.fill(1, 1, 2, 3).failing = (_, _) -> true;
    IntStream.rangeClosed(1, 3).forEach(server -> three.markBad(1, server));
    three.run(1000);
    assertThat(three.ordersSent).isLessThan(40);
    assertThat(three.stored()).containsOnly(1L);
    assertHeal(three, JobProgress.State.FAILED, "injected");
    assertThat(three.verdicts().heal().counts()).containsEntry("blocksLost", 1L);
    three.failing = (_, _) -> false;
    three.loop.expedite(false);
    three.run(2);
    assertHeal(three, JobProgress.State.DONE, "every block");
  }

  @Test
  void lowerReplicationFactorFreesAThirdEvenly() {
    three.fill(300, 1, 2, 3).setReplicas(2);
    three.run(3);
    assertThat(three.stored()).containsOnly(200L);
  }

  @Test
  void nothingIsTrimmedWhileTheReplicasThatStayFailVerification() {
    three.fill(10, 1, 2, 3).setReplicas(2);
    three.failing = (server, _) -> server.value() != 1;
    three.run(20);
    assertThat(three.stored()).containsOnly(10L);
  }

  @Test
  void strayIsDeletedOnlyWhenTheListedReplicasAreVerified() {
    LostCopies stray = new LostCopies(new ServerId(4), List.of(new BlockId(1)));
    four.fill(1, 1, 2, 3).server(4).stored = 1;
    four.server(3).running = false;
    four.loop.offerStrays(stray);
    four.run(3);
    assertThat(four.server(4).stored).isOne();
    four.server(3).running = true;
    four.loop.offerStrays(stray);
    four.run(3);
    assertThat(four.stored()).containsExactly(1L, 1L, 1L, 0L);
  }

  @Test
  void straySavesABlockWhoseListedServersAreGone() {
    three.fill(1, 8, 9).run(1);
    assertHeal(three, JobProgress.State.FAILED, "no running server has a replica");
    three.loop.offerStrays(new LostCopies(new ServerId(2), List.of(new BlockId(1))));
    three.run(3);
    assertHeal(three, JobProgress.State.DONE, "every block");
  }

  @Test
  void recoveredSingleServerDoesNotClaimToHaveAllReplicas() {
    SimulatedCluster recovered = new SimulatedCluster(1000).fill(10, 1, 2, 3);
    recovered.run(1);
    assertThat(recovered.status()).extracting(RepairStatus::withOneCopy).isEqualTo(10L);
  }

  @Test
  void statusIsUnknownUntilInventoriesAndChangedRowsAreChecked() {
    three.fill(10, 1, 2, 3).server(2).inventoried = false;
    three.run(3);
    assertThat(three.status()).isNull();
    assertHeal(three, JobProgress.State.RUNNING, "inventory of server 2");
    three.server(2).inventoried = true;
    three.run(1);
    assertThat(three.status()).matches(RepairStatus::isWhole);
    three.markBad(1, 2);
    assertThat(three.status()).isNull();
  }
}
