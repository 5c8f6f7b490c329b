package io.distfs.server.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.rules.row.ServerState;
import io.distfs.server.cluster.ServerRoles;
import io.distfs.shared.maintenance.JobProgress;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** When server 4 counts as drained, and when it may be removed. */
class DrainTest {
  private final SimulatedCluster cluster =
      new SimulatedCluster(1000, 1000, 1000, 1000).fill(50, 1, 2, 4);

  private JobProgress drain() {
    cluster.setState(4, ServerState.NORMAL.withDraining(true));
    cluster.run(4);
    return cluster
        .verdicts()
        .drain(cluster.node(4), block -> block.value() == 99 ? "laptop:/mnt" : null);
  }

  private DepartureChecks checks() {
    cluster.run(3);
    return new DepartureChecks(cluster.progress(), cluster.node(4));
  }

  private void remove(boolean lost) {
    checks().requireRemovable(lost, false, ServerRoles.NORMAL);
  }

  @Test
  void runningServerIsRemovedOnlyWhenDrained() {
    assertThatThrownBy(() -> remove(false)).hasMessageContaining("not drained");
    assertThatThrownBy(() -> remove(true)).hasMessageContaining("not lost");
    checks().requireDrainable();
    assertThat(drain().state()).isEqualTo(JobProgress.State.DONE);
    assertThat(cluster.stored()).containsExactly(50L, 50L, 50L, 0L);
    remove(false);
  }

  @Test
  void uncommittedBlockHoldsUpTheDrainAndItsMountIsNamed() {
    cluster.server(4).stored++;
    cluster.server(4).uncommittedBlock = 99;
    JobProgress progress = drain();
    assertThat(progress.state()).isEqualTo(JobProgress.State.RUNNING);
    assertThat(progress.detail()).contains("mount laptop:/mnt");
    assertThatThrownBy(() -> remove(false)).hasMessageContaining("not drained");
  }

  @Test
  void uploadInFlightHoldsUpTheDrain() {
    cluster.server(4).uploads = 1;
    assertThat(drain().state()).isEqualTo(JobProgress.State.RUNNING);
  }

  @Test
  void emptyStoreReportedBeforeTheDrainProvesNothing() {
    cluster.run(1);
    cluster.setState(3, ServerState.NORMAL.withDraining(true));
    cluster.loop.step();
    assertThat(cluster.progress().isDrained(cluster.node(3))).isFalse();
    cluster.run(1);
    assertThat(cluster.progress().isDrained(cluster.node(3))).isTrue();
  }

  @Test
  void drainFailsWhenTheOnlyTargetIsFull() {
    cluster.server(3).capacity = 10;
    JobProgress progress = drain();
    assertThat(progress.state()).isEqualTo(JobProgress.State.FAILED);
    assertThat(progress.detail()).contains("server 3 is too full");
  }

  @Test
  void drainIsRefusedWithoutEnoughSpaceOrServers() {
    IntStream.rangeClosed(1, 3).forEach(server -> cluster.server(server).capacity = 50);
    assertThatThrownBy(() -> checks().requireDrainable())
        .hasMessageContaining("the others can take");
    cluster.setReplicas(4);
    assertThatThrownBy(() -> checks().requireDrainable()).hasMessageContaining("distfs copies 3");
  }

  @Test
  void deadServerIsRemovedWhenHealedOrGivenUp() {
    cluster.server(4).running = false;
    assertThatThrownBy(() -> remove(false)).hasMessageContaining("--lost");
    remove(true);
    cluster.setState(4, ServerState.NORMAL.withOut(true));
    remove(false);
  }

  @Test
  void removalMustLeaveAMajorityAndNoUnwantedPair() {
    drain();
    cluster.server(1).running = false;
    cluster.server(2).running = false;
    assertThatThrownBy(() -> remove(false)).hasMessageContaining("start servers 1, 2");
    cluster.setReplicas(2);
    cluster.setState(1, ServerState.NORMAL.asLeaving());
    assertThatThrownBy(() -> remove(false)).hasMessageContaining("distfs servers pair");
  }
}
