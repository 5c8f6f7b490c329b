package io.distfs.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.LevelPlan;
import io.distfs.shared.message.Program;
import io.distfs.shared.message.ServerReport;
import java.time.ZoneOffset;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class UpgradeViewTest {
  private static final Program NEW = new Program(2, "0.3");
  private static final Program OLD = new Program(1, "0.2");

  private static UpgradeView view(int level, LevelPlan plan, Program first, Program second) {
    List<ServerInfo> servers = List.of(server(1), server(2));
    ClusterMap map = new ClusterMap(new ClusterId(new UUID(1, 2)), 1, Timestamp.EPOCH, 2, servers);
    ClusterState state =
        new ClusterState(
            map,
            new ServerId(1),
            new ServerId(1),
            List.of(member(1, first), member(2, second)),
            new ClusterState.Local(level, null, "/admin", null));
    return new UpgradeView(state, plan, ZoneOffset.UTC);
  }

  private static ServerInfo server(int id) {
    HostPort address = new HostPort("127.0.0.1", 7400 + id);
    return new ServerInfo(new ServerId(id), new UUID(0, id), address, 100, "");
  }

  private static ClusterState.Member member(int id, Program program) {
    ServerReport report = new ServerReport(new ServerId(id), 1, 0, 0, 1, 0, false);
    return new ClusterState.Member(report.withProgram(program, null), 0);
  }

  @Test
  void planSaysWhenTheNewFunctionsBegin() {
    UpgradeView view = view(1, new LevelPlan(2, 1_700_000_000), NEW, NEW);
    assertThat(view.text())
        .startsWith(
            "All 2 servers run 0.3. Its new features will be enabled on 14 November at 22:13");
    assertThat(view.laggards()).isEmpty();
  }

  @Test
  void nothingNewIsSaidToBeSo() {
    assertThat(view(2, new LevelPlan(2, 0), NEW, NEW).text())
        .isEqualTo("All 2 servers run 0.3, and all its features are enabled.\n");
  }

  @Test
  void olderServerIsNamed() {
    UpgradeView view = view(1, new LevelPlan(1, 0), NEW, OLD);
    assertThat(view.text()).isEqualTo("Upgrade these first: server 2 at 127.0.0.1:7402 (0.2)\n");
    assertThat(view.laggards()).hasSize(1);
  }
}
