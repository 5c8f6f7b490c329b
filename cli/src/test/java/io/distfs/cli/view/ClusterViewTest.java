package io.distfs.cli.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.health.HealthCheck;
import io.distfs.shared.health.HealthReport;
import io.distfs.shared.health.Severity;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.FeatureLevel;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.message.ServerObservation;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.message.WaitingServer;
import io.distfs.shared.wire.ClusterCodec;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ClusterViewTest {
  private static final ServerId ONE = new ServerId(1);
  private static final ServerId TWO = new ServerId(2);
  private static final RepairStatus WHOLE = new RepairStatus(0, 0, 0, 0, 0);
  private static final ClusterMap MAP =
      new ClusterMap(
          new ClusterId(new UUID(1, 2)),
          7,
          Timestamp.EPOCH,
          2,
          List.of(server(ONE, 7401), server(TWO, 7402)));

  private static ServerInfo server(ServerId id, int port) {
    return new ServerInfo(id, new UUID(0, port), new HostPort("127.0.0.1", port), 100, "rack");
  }

  private static ClusterState.Member report(ServerId id, long ageMillis) {
    return report(id, ageMillis, false);
  }

  private static ClusterState.Member report(ServerId id, long ageMillis, boolean diskFull) {
    return new ClusterState.Member(new ServerReport(id, 2048, 1024, 3, 99, 0, diskFull), ageMillis);
  }

  private static ClusterState state(@Nullable ServerId leader, List<ClusterState.Member> reports) {
    var local =
        new ClusterState.Local(FeatureLevel.HIGHEST, null, "/admin", leader == null ? null : WHOLE);
    return new ClusterState(MAP, ONE, leader, reports, local);
  }

  private static ClusterView view(@Nullable ServerId leader, ClusterState.Member... reports) {
    return new ClusterView(state(leader, List.of(reports)));
  }

  @Test
  void statusDoesNotSayOkBesideAFindingOfHealth() {
    HealthCheck full = new HealthCheck("SPACE_FULL", Severity.CRITICAL, "1 % free", "add some");
    ClusterState state = state(ONE, List.of(report(ONE, 10), report(TWO, 900)));
    ClusterView view = new ClusterView(state, List.of(), new HealthReport(List.of(full)));

    assertThat(view.statusText()).endsWith("health    critical\n  1 % free: add some\n");
    assertThat(view.problems()).as("what decides the exit status").isEmpty();
  }

  @Test
  void serversAreShownWithTheirFailureDomain() {
    assertThat(view(ONE, report(ONE, 10)).serversText().lines().skip(1))
        .hasSize(2)
        .allMatch(line -> line.endsWith(" rack"));
  }

  @Test
  void wholeClusterIsHealthy() {
    ClusterView view = view(ONE, report(ONE, 10), report(TWO, 900));
    assertThat(view.problems()).isEmpty();
    assertThat(view.statusText()).contains("2 alive of 2", "1 at 127.0.0.1:7401", "ok");
    assertThat(view.statusJson())
        .containsEntry("leaderAddress", "127.0.0.1:7401")
        .containsEntry("healthy", true);
  }

  @Test
  void silentServerIsAProblemNamedWithItsAddress() {
    ClusterView view = view(ONE, report(ONE, 10), report(TWO, 12_000));
    assertThat(view.problems()).singleElement().asString().contains("127.0.0.1:7402", "12 s");
    assertThat(view.serversText()).contains("dead");
  }

  @Test
  void fullDiskIsAProblemNamedWithItsServer() {
    ClusterView view = view(ONE, report(ONE, 10), report(TWO, 20, true));
    assertThat(view.problems()).singleElement().asString().contains("127.0.0.1:7402", "full disk");
    assertThat(view.statusJson()).containsEntry("healthy", false);
    assertThat(view.serversText()).contains("full");
    assertThat(view.serversJson())
        .extracting(server -> server.get("diskFull"))
        .containsExactly(false, true);
  }

  @Test
  void serverThatOpensItsBlockFilesIsAwaited() {
    ServerReport opening = new ServerReport(TWO, 0, 0, 0, 99, 0, false).withOpening(true);
    ClusterView view = view(ONE, report(ONE, 10), new ClusterState.Member(opening, 20));
    assertThat(view.problems())
        .singleElement()
        .asString()
        .contains("still loading its block tables");
    assertThat(view.serversText()).contains("opening");
  }

  private static ClusterView repairing(@Nullable RepairStatus repair) {
    return repairing(repair, 20);
  }

  private static ClusterView repairing(@Nullable RepairStatus repair, long ageMillisOfTwo) {
    ClusterState.Local local = new ClusterState.Local(2, null, "/admin", repair);
    List<ClusterState.Member> reports = List.of(report(ONE, 10), report(TWO, ageMillisOfTwo));
    return new ClusterView(new ClusterState(MAP, ONE, ONE, reports, local));
  }

  @Test
  void statusSaysHowFarLackingCopiesAreMade() {
    ClusterView view = repairing(new RepairStatus(0, 0, 1_234, 3L << 30, 10 << 20));
    assertThat(view.statusText())
        .contains("3.0 GiB to copy at 10.0 MiB/s, about 5 min; 1,234 blocks have fewer copies");
    assertThat(view.problems()).isEmpty();
    assertThat(repairing(new RepairStatus(0, 0, 0, 0, 0)).statusText())
        .contains("every block has its copies");
  }

  @Test
  void copiesAreNotCalledWholeBeforeTheyAreCountedNorWithoutASilentServer() {
    assertThat(repairing(null).statusText()).contains("copies    being counted");
    assertThat(repairing(new RepairStatus(0, 0, 0, 0, 0), 12_000).statusText())
        .contains("every block has its copies, counting those on unresponsive server 2");
  }

  @Test
  void blocksNearToBeingLostAreAProblem() {
    ClusterView view = repairing(new RepairStatus(1, 2, 0, 100, 0));
    assertThat(view.problems())
        .satisfiesExactly(
            none -> assertThat(none).startsWith("1 block has no copy"),
            one -> assertThat(one).startsWith("2 blocks have only one copy"));
    assertThat(view.statusText()).contains("waiting for a server to take them");
  }

  @Test
  void serverThatIsToComeInIsListedWithWhatItWaitsFor() {
    HostPort address = new HostPort("10.0.0.12", 7400);
    WaitingServer waiting =
        new WaitingServer(new ServerId(3), address, null, WaitingServer.Reason.THIRD_SERVER);
    ClusterState.Local local =
        new ClusterState.Local(5, null, "/admin", null, List.of(), List.of(waiting), List.of());
    ClusterView view =
        new ClusterView(new ClusterState(MAP, ONE, ONE, List.of(report(ONE, 10)), local));
    String line = "server 3 at 10.0.0.12:7400 waits for a third server; 'distfs servers pair'";
    assertThat(view.serversText()).contains(line);
    assertThat(view.statusText()).contains("joining   " + line);
    assertThat(view.serversJson().getLast())
        .containsEntry("id", 3)
        .containsEntry("alive", true)
        .containsEntry("waitsFor", "third-server");
  }

  @Test
  void mountThatIsWaitedForIsNamedInOneLineAndIsNoProblemOfTheCluster() {
    AwaitedMount mount = new AwaitedMount(new SessionId(7), ByteString.of("x:/mnt/a\nb"), 6_000);
    ClusterState.Local local =
        new ClusterState.Local(6, null, "/admin", null, List.of(), List.of(), List.of(mount));
    List<ClusterState.Member> reports = List.of(report(ONE, 10), report(TWO, 10));
    ClusterView view = new ClusterView(new ClusterState(MAP, ONE, ONE, reports, local));
    assertThat(view.statusText())
        .contains("awaited   mount x:/mnt/a\\x0ab (session 7) unresponsive for 6");
    assertThat(view.statusJson())
        .containsEntry("healthy", true)
        .containsEntry(
            "awaited",
            List.of(Map.of("session", 7L, "mount", "x:/mnt/a\nb", "lateMillis", 6_000L)));
  }

  @Test
  void serverThatNeverReportedIsAProblem() {
    assertThat(view(ONE, report(ONE, 10)).problems())
        .singleElement()
        .asString()
        .contains("has not reported to the leader");
  }

  @Test
  void withoutALeaderServersAreShownAsTheRespondingOneFindsThem() {
    ClusterState state =
        new ClusterState(MAP, ONE, null, List.of())
            .withObservations(
                List.of(
                    new ServerObservation(ONE, "a", true, List.of()),
                    new ServerObservation(TWO, "b\033", false, List.of())));
    ClusterView view = new ClusterView(ClusterCodec.STATE.decode(ClusterCodec.STATE.encode(state)));

    assertThat(view.statusText()).contains("1 alive of 2", "degraded (critical)");
    assertThat(view.serversText())
        .containsPattern("7401 +alive .* a +rack")
        .containsPattern("7402 +dead")
        .doesNotContain("\033");
    assertThat(view.serversJson().getFirst())
        .containsEntry("host", "a")
        .containsEntry("alive", true);
  }

  @Test
  void messagesNameHostAndFailureDomain() {
    ClusterState state =
        new ClusterState(MAP, ONE, ONE, List.of(report(ONE, 10), report(TWO, 12_000)))
            .withObservations(
                List.of(
                    new ServerObservation(ONE, "a", null, List.of()),
                    new ServerObservation(TWO, "b\033", null, List.of())));

    assertThat(new ClusterView(state).statusText())
        .contains(
            "leader    1 at 127.0.0.1:7401 (host a, domain rack)",
            "server 2 at 127.0.0.1:7402 (host b\\x1b, domain rack) has not reported");
  }

  @Test
  void missingLeaderIsAProblem() {
    assertThat(view(null).problems()).singleElement().asString().contains("no leader");
    assertThat(view(null).statusText()).contains("none", "degraded");
  }

  @Test
  void longNameOfATaskStandsApartFromItsDetail() {
    ClusterState state = new ClusterState(MAP, ONE, ONE, List.of(report(ONE, 10)));
    List<Activity> busy = List.of(new Activity("snapshot-renewal", "busy for 9 s", 0, -1, false));
    assertThat(new ClusterView(state, busy, new HealthReport(List.of())).statusText())
        .contains("snapshot-renewal busy for 9 s");
  }
}
