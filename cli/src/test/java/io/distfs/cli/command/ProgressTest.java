package io.distfs.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.FeatureLevel;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.message.WaitingServer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ProgressTest {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** Each server's applied index, all told so long ago. */
  private static ClusterState state(long ageMillis, long... applied) {
    List<ServerInfo> servers = new ArrayList<>();
    List<ClusterState.Member> reports = new ArrayList<>();
    for (int id = 1; id <= applied.length; id++) {
      HostPort address = new HostPort("127.0.0.1", 7400 + id);
      servers.add(new ServerInfo(new ServerId(id), new UUID(0, id), address, 100, ""));
      ServerReport report = new ServerReport(new ServerId(id), 1, 0, 0, applied[id - 1], 0, false);
      reports.add(new ClusterState.Member(report, ageMillis));
    }
    ClusterMap map = new ClusterMap(new ClusterId(new UUID(1, 2)), 1, Timestamp.EPOCH, 1, servers);
    return new ClusterState(
        map, new ServerId(1), new ServerId(1), reports, local(new RepairStatus(0, 0, 0, 0, 0)));
  }

  private static ClusterState.Local local(@Nullable RepairStatus repair) {
    return new ClusterState.Local(FeatureLevel.HIGHEST, null, "/admin", repair);
  }

  @Test
  void reportFromBeforeTheWaitDoesNotCount() {
    Progress progress = new Progress(0);
    assertThat(progress.isComplete(state(900, 5, 5), 800 * NANOS_PER_MILLI)).isFalse();
    assertThat(progress.isComplete(state(100, 5, 5), 800 * NANOS_PER_MILLI)).isTrue();
  }

  private static ClusterState repairing(@Nullable RepairStatus repair) {
    ClusterState state = state(1, 5, 5);
    return new ClusterState(
        state.map(), state.answering(), state.leader(), state.reports(), local(repair));
  }

  @Test
  void copiesThatAreLackingAreAwaited() {
    Progress progress = new Progress(0);
    long now = 1_000 * NANOS_PER_MILLI;
    assertThat(progress.isComplete(repairing(null), now)).as("not counted yet").isFalse();
    assertThat(progress.isComplete(repairing(new RepairStatus(0, 0, 3, 9, 0)), now)).isFalse();
    assertThat(progress.isComplete(repairing(new RepairStatus(0, 0, 0, 0, 0)), now)).isTrue();
  }

  private static ClusterState joining(WaitingServer.Reason reason) {
    ClusterState state = repairing(new RepairStatus(0, 0, 0, 0, 0));
    ClusterState.Local local = state.local();
    WaitingServer waiting =
        new WaitingServer(new ServerId(3), new HostPort("10.0.0.13", 7400), null, reason);
    return new ClusterState(
        state.map(),
        state.answering(),
        state.leader(),
        state.reports(),
        new ClusterState.Local(
            local.level(), null, "/admin", local.repair(), List.of(), List.of(waiting), List.of()));
  }

  /** One that nobody starts would hold up whoever upgrades the others. */
  @Test
  void serverThatIsComingInIsAwaitedAndOneThatDoesNotStartForAMoment() {
    Progress progress = new Progress(0);
    long soon = 1_000 * NANOS_PER_MILLI;
    long later = 40 * soon;
    assertThat(progress.isComplete(joining(WaitingServer.Reason.METADATA), later)).isFalse();
    assertThat(progress.isComplete(joining(WaitingServer.Reason.THIRD_SERVER), soon)).isTrue();
    assertThat(progress.isComplete(joining(WaitingServer.Reason.START), soon)).isFalse();
    assertThat(progress.isComplete(joining(WaitingServer.Reason.START), later)).isTrue();
  }

  @Test
  void serverThatIsBehindTheFirstLookIsAwaited() {
    Progress progress = new Progress(0);
    long now = 1_000 * NANOS_PER_MILLI;
    assertThat(progress.isComplete(state(1, 50, 5), now)).isFalse();
    assertThat(progress.isComplete(state(1, 90, 49), now)).isFalse();
    assertThat(progress.isComplete(state(1, 90, 50), now)).as("later entries are not").isTrue();
  }
}
