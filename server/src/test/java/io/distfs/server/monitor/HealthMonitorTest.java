package io.distfs.server.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.query.DataServiceTotals;
import io.distfs.server.cluster.Formatter;
import io.distfs.server.metadata.LeaderFigures;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.health.ClusterSummary;
import io.distfs.shared.health.HealthCheck;
import io.distfs.shared.health.HealthCode;
import io.distfs.shared.health.HealthReport;
import io.distfs.shared.health.Vitals;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.MaintenanceStatus;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.message.ServerStatus;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.Empty;
import io.distfs.shared.wire.HealthCodec;
import io.distfs.shared.wire.SummaryCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What server 1 of three says around an election. The clock stands still. */
final class HealthMonitorTest {
  private static final ServerId ONE = new ServerId(1);
  private static final ServerId TWO = new ServerId(2);
  private static final ServerId THREE = new ServerId(3);
  private static final Vitals VITALS = new Vitals(0, 0, false, false);
  private static final LeaderFigures FIGURES =
      new LeaderFigures(
          0, 0, 0, 0, 0, 0, 0, 0, new DataServiceTotals(0, 0, Answer.Savings.NONE, List.of()));

  private final ClusterMap map =
      Formatter.newCluster(
          IntStream.of(7401, 7402, 7403).mapToObj(port -> new HostPort("127.0.0.1", port)).toList(),
          3,
          Instant.EPOCH);
  private final Set<ServerId> stopped = new HashSet<>();
  private @Nullable ServerId leader = ONE;
  private Set<ServerId> reported = Set.of(ONE, TWO, THREE);
  private boolean isLeaderNew;
  private Runnable duringPoll = () -> {};

  private final HealthMonitor monitor =
      new HealthMonitor(
          new HealthMonitor.Parts(
              this::state,
              () -> !isLeaderNew,
              Set::of,
              () -> MaintenanceStatus.UNKNOWN,
              () -> FIGURES,
              () -> VITALS,
              new Peers(),
              () -> 0));

  private final class Peers implements RpcClient {
    @Override
    public CompletableFuture<Reply> call(
        HostPort to, Lane lane, MessageKind kind, Outgoing message, Duration deadline) {
      if (kind == MessageKind.VITALS) {
        duringPoll.run();
      }
      if (stopped.contains(new ServerId(to.port() - 7400))) {
        return CompletableFuture.failedFuture(new FsException(Errno.ETIMEDOUT, "stopped"));
      }
      ByteBuffer header =
          switch (kind) {
            case VITALS -> HealthCodec.VITALS.encode(VITALS);
            case HEALTH -> HealthCodec.REPORT.encode(new HealthReport(List.of()));
            default -> throw new AssertionError(kind);
          };
      return CompletableFuture.completedFuture(new Reply(header, Payload.empty()));
    }

    @Override
    public CompletableFuture<Void> post(
        HostPort to, Lane lane, MessageKind kind, Outgoing message, Duration deadline) {
      throw new AssertionError(kind);
    }

    @Override
    public void close() {}
  }

  private ClusterState state() {
    List<ServerId> known = ONE.equals(leader) ? List.of(ONE, TWO, THREE) : List.of();
    List<ClusterState.Member> reports =
        known.stream()
            .filter(reported::contains)
            .map(id -> new ClusterState.Member(new ServerReport(id, 1, 0, 0, 1, 0, false), 0))
            .toList();
    List<ServerStatus> statuses =
        known.stream()
            .map(
                id ->
                    new ServerStatus(
                        id,
                        reported.contains(id) ? ServerStatus.State.UP : ServerStatus.State.SILENT,
                        true))
            .toList();
    ClusterState state =
        new ClusterState(
            map,
            ONE,
            leader,
            reports,
            new ClusterState.Local(0, null, "", null, List.of(), List.of(), List.of(), statuses));
    return state.withObservations(monitor.observations(state, _ -> ""));
  }

  /** As a client receives it. */
  private ClusterSummary summary() {
    ByteBuffer response =
        SummaryCodec.encode(monitor.summary(), SummaryCodec.REQUEST.encode(Empty.MESSAGE));
    return SummaryCodec.SUMMARY.decode(response);
  }

  private static List<String> messages(HealthReport health, HealthCode code) {
    return health.checks().stream()
        .filter(check -> check.code().equals(code.name()))
        .map(HealthCheck::message)
        .toList();
  }

  private void assertOnlyThirdIsDown(ClusterSummary summary) {
    assertThat(summary.aliveCount()).isEqualTo(2);
    assertThat(summary.votersAliveCount()).isEqualTo(2);
    assertThat(summary.health().has(HealthCode.NO_LEADER)).isFalse();
    assertThat(messages(summary.health(), HealthCode.SERVER_DOWN))
        .singleElement()
        .asString()
        .startsWith("server 3");
  }

  @Test
  void newLeaderCountsAServerThatHasYetToReportAsAlive() {
    isLeaderNew = true;
    reported = Set.of(ONE);
    stopped.add(THREE);

    ClusterSummary summary = summary();

    assertOnlyThirdIsDown(summary);
    assertThat(messages(summary.health(), HealthCode.SERVER_STARTING))
        .singleElement()
        .asString()
        .startsWith("server 2");
  }

  @Test
  void newLeaderWithoutAnyReportIsALeader() {
    isLeaderNew = true;
    reported = Set.of();
    stopped.add(THREE);

    assertOnlyThirdIsDown(summary());
  }

  @Test
  void serverThatRespondsButHadTheTimeToReportIsDown() {
    reported = Set.of(ONE, TWO);

    assertOnlyThirdIsDown(summary());
  }

  @Test
  void pollFromBeforeTheLossOfQuorumDoesNotCount() {
    monitor.run();
    stopped.addAll(Set.of(TWO, THREE));
    leader = null;

    ClusterSummary summary = summary();

    assertThat(summary.aliveCount()).isEqualTo(1);
    assertThat(messages(summary.health(), HealthCode.NO_LEADER))
        .singleElement()
        .asString()
        .contains("server 2", "server 3");
    assertThat(state().observation(TWO).responds()).as("in a bare state").isNull();
  }

  @Test
  void followerWhoseLeaderHangsPollsTheOthers() {
    leader = TWO;
    monitor.run();
    leader = THREE;
    stopped.add(THREE);

    assertThat(summary().aliveCount()).isEqualTo(2);
  }

  @Test
  void roundDuringWhichThisServerIsElectedIsALeaders() {
    leader = THREE;
    stopped.add(THREE);
    reported = Set.of(ONE, TWO);
    duringPoll = () -> leader = ONE;

    monitor.run();

    HealthMonitor.Sample round = Objects.requireNonNull(monitor.last());
    assertOnlyThirdIsDown(new ClusterSummary(round.state(), List.of(), round.report()));
  }

  @Test
  void roundDuringWhichAnotherServerIsElectedAsksThatOne() {
    leader = THREE;
    stopped.add(THREE);
    duringPoll = () -> leader = TWO;

    monitor.run();

    assertThat(Objects.requireNonNull(monitor.last()).report().checks()).isEmpty();
  }

  @Test
  void followerReceivesTheFindingsAlone() {
    reported = Set.of(ONE, TWO);
    ClusterSummary summary = monitor.summary();

    assertThat(HealthCodec.REPORT.decode(SummaryCodec.encode(summary, ByteBuffer.allocate(0))))
        .isEqualTo(summary.health());
  }
}
