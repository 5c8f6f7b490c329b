package io.distfs.server.monitor;

import io.distfs.server.metadata.LeaderFigures;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.health.ClusterSummary;
import io.distfs.shared.health.DiskStatus;
import io.distfs.shared.health.Finding;
import io.distfs.shared.health.Health;
import io.distfs.shared.health.HealthCode;
import io.distfs.shared.health.HealthReport;
import io.distfs.shared.health.Liveness;
import io.distfs.shared.health.MetadataDisk;
import io.distfs.shared.health.Observations;
import io.distfs.shared.health.OperationTimes;
import io.distfs.shared.health.ServerNames;
import io.distfs.shared.health.Slowness;
import io.distfs.shared.health.Vitals;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.maintenance.MaintenanceStatus;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.message.ServerObservation;
import io.distfs.shared.message.WaitingServer;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.transport.MonitoringRpcs;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.Empty;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gathers what {@link Health} needs, on the leader and on servers that know none. {@link #run} is
 * for one thread, the rest thread-safe.
 */
public final class HealthMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(2);

  /** Short enough for the request that waits for it. */
  private static final Duration FIRST_POLL_LIMIT = Duration.ofSeconds(1);

  private static final Set<String> SLOW_CODES =
      Set.of(HealthCode.DISK_SLOW.name(), HealthCode.SERVER_SLOW.name());
  private static final int DISK_LINES_MAX = 8;

  /** One more after a change of the leader. */
  private static final int ATTEMPTS_MAX = 2;

  /** Over the usual time between two rounds, even if each waits for a server that hangs. */
  private static final long ROUND_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  private final Parts parts;
  private final SlowPeers slowPeers = new SlowPeers();
  private long repairBusyNanos;
  private volatile @Nullable Sample last;

  /**
   * What it works with.
   *
   * @param hasAllReports whether each server has reported to this leader, or has had the time to
   * @param maintenance asked only while this server leads, like {@code figures}
   */
  public record Parts(
      Supplier<ClusterState> state,
      BooleanSupplier hasAllReports,
      Supplier<Set<ServerId>> voters,
      Supplier<MaintenanceStatus> maintenance,
      Supplier<LeaderFigures> figures,
      Supplier<Vitals> own,
      RpcClient rpc,
      LongSupplier nanoClock) {}

  /**
   * One round's result.
   *
   * @param observed {@link Observations#NONE} on a follower whose leader responds
   * @param figures null unless this server leads
   * @param report on a follower, the leader's
   * @param findings those of the report; empty on a follower
   */
  record Sample(
      long takenNanos,
      ClusterState state,
      MaintenanceStatus maintenance,
      VitalsPoll poll,
      Observations observed,
      @Nullable LeaderFigures figures,
      HealthReport report,
      List<Finding> findings) {}

  /** Over these parts, which stay the caller's. */
  public HealthMonitor(Parts parts) {
    this.parts = parts;
    this.repairBusyNanos = parts.nanoClock().getAsLong();
  }

  /** One round, every few seconds. */
  public void run() {
    Sample sample = acrossElection(this::round);
    last = sample != null && missedLeader(sample) ? acrossElection(this::round) : sample;
  }

  /**
   * Whether a follower has no report of a leader that responds to its poll. That one was elected
   * during the round, or was busy with its first checks, and is asked again before it is blamed.
   */
  private static boolean missedLeader(Sample sample) {
    ServerId leader = sample.state().leader();
    return leader != null
        && sample.report().has(HealthCode.NO_LEADER)
        && Liveness.of(sample.state(), leader).isAlive();
  }

  /** Null if the leader changed during each attempt. */
  private static @Nullable Sample acrossElection(Supplier<Sample> attempt) {
    for (int attempts = 0; attempts < ATTEMPTS_MAX; attempts++) {
      try {
        return attempt.get();
      } catch (NotLeaderException e) {
        LOG.debug("the leader changed to {} during a health check", e.leader());
      }
    }
    return null;
  }

  private Sample round() {
    ClusterState state = parts.state().get();
    Duration repairIdle = repairIdle(state.local().repair());
    HealthReport leaders = leadersReport(state);
    if (leaders != null) {
      return new Sample(
          parts.nanoClock().getAsLong(),
          state,
          MaintenanceStatus.UNKNOWN,
          VitalsPoll.NONE,
          Observations.NONE,
          null,
          leaders,
          List.of());
    }
    VitalsPoll poll = VitalsPoll.take(state, parts.own(), parts.rpc(), REQUEST_LIMIT);
    return sample(poll, repairIdle, compare(state, poll.vitals()));
  }

  private Sample sample(VitalsPoll poll, Duration repairIdle, List<Slowness> slow) {
    LeaderFigures figures = parts.state().get().hasLeader() ? parts.figures().get() : null;
    Observations observed =
        new Observations(
            poll.vitals(),
            poll.unreachable(),
            parts.voters().get(),
            repairIdle,
            figures == null ? 0 : figures.totalBytes(),
            figures == null ? 0 : figures.freeBytes(),
            slow);
    return evaluate(poll, observed, figures);
  }

  /**
   * Reads the state after all that may wait for another server, so that it is the newest part.
   *
   * @param figures null unless this server led when they were wanted
   * @throws NotLeaderException if it has gained or lost the leadership since
   */
  private Sample evaluate(VitalsPoll poll, Observations observed, @Nullable LeaderFigures figures) {
    boolean led = figures != null;
    MaintenanceStatus maintenance = led ? parts.maintenance().get() : MaintenanceStatus.UNKNOWN;
    // Before the state, or a report that arrives between the two would be missed for good.
    boolean reportsDecide = led && parts.hasAllReports().getAsBoolean();
    ClusterState state = (reportsDecide ? VitalsPoll.NONE : poll).addTo(parts.state().get());
    if (state.hasLeader() != led) {
      throw new NotLeaderException(state.leader());
    }
    List<Finding> findings = Health.findings(state, maintenance.activities(), observed);
    return new Sample(
        parts.nanoClock().getAsLong(),
        state,
        maintenance,
        poll,
        observed,
        figures,
        new HealthReport(findings.stream().map(Finding::check).toList()),
        findings);
  }

  private List<Slowness> compare(ClusterState state, List<Observations.Polled> polled) {
    Map<ServerId, List<OperationTimes>> totals = new HashMap<>();
    for (Observations.Polled each : polled) {
      List<OperationTimes> times = new ArrayList<>(each.vitals().times());
      if (!each.server().equals(state.answering())) {
        times.add(
            new OperationTimes(
                "",
                OperationTimes.RESPONSE,
                1,
                TimeUnit.MILLISECONDS.toNanos(each.answeredMillis() - each.askedMillis())));
      }
      totals.put(each.server(), times);
    }
    return slowPeers.update(totals, parts.nanoClock().getAsLong());
  }

  private Duration repairIdle(@Nullable RepairStatus repair) {
    long now = parts.nanoClock().getAsLong();
    if (repair == null
        || repair.withOneCopy() + repair.withFewerCopies() == 0
        || repair.bytesPerSecond() > 0) {
      repairBusyNanos = now;
    }
    return Duration.ofNanos(now - repairBusyNanos);
  }

  /** Whether any server's metadata disk met a condition in the last round. */
  public boolean hasMetadataDisk(Predicate<MetadataDisk> condition) {
    Sample sample = last;
    return sample != null
        && sample.observed().servers().stream()
            .map(polled -> polled.vitals().metadataDisk())
            .anyMatch(disk -> disk != null && condition.test(disk));
  }

  /** A line for each disk that was not ok in the last round. */
  public List<Activity> diskActivities() {
    Sample sample = last;
    return sample == null
        ? List.of()
        : sample.observed().servers().stream()
            .flatMap(
                polled ->
                    polled.vitals().disks().stream()
                        .filter(disk -> disk.state() != DiskStatus.State.OK)
                        .map(
                            disk ->
                                new Activity(
                                    "disk",
                                    disk.describe(
                                        new ServerNames(sample.state()).of(polled.server())),
                                    disk.state() == DiskStatus.State.DRAINING
                                        ? disk.usedBytes()
                                        : 0,
                                    -1,
                                    false)))
            .limit(DISK_LINES_MAX)
            .toList();
  }

  /** What this server knows of the servers of a state, as of the last round. Does not block. */
  public List<ServerObservation> observations(
      ClusterState state, Function<ServerId, String> hosts) {
    Sample sample = current(state);
    VitalsPoll poll = sample == null || state.hasLeader() ? VitalsPoll.NONE : sample.poll();
    List<Finding> slow =
        sample == null
            ? List.of()
            : sample.findings().stream()
                .filter(finding -> SLOW_CODES.contains(finding.check().code()))
                .toList();
    return Stream.concat(
            state.map().servers().stream().map(ServerInfo::id),
            state.local().waiting().stream().map(WaitingServer::server))
        .distinct()
        .map(
            id ->
                new ServerObservation(
                    id,
                    hosts.apply(id),
                    poll.responds().get(id),
                    slow.stream()
                        .filter(finding -> id.equals(finding.server()))
                        .map(Finding::object)
                        .distinct()
                        .toList()))
        .toList();
  }

  /** Null before the first round, and after one during which the leader kept changing. */
  @Nullable Sample last() {
    return last;
  }

  /**
   * The last round, if its poll holds for this state. One from before an election lacks what a
   * leader checks, or which server caused the election.
   */
  private @Nullable Sample current(ClusterState state) {
    Sample sample = last;
    return sample != null
            && !sample.poll().responds().isEmpty()
            && Objects.equals(sample.state().leader(), state.leader())
            && parts.nanoClock().getAsLong() - sample.takenNanos() <= ROUND_NANOS_MAX
        ? sample
        : null;
  }

  /**
   * This server's own view: a state, and the findings that were made from it. May block for
   * seconds.
   *
   * @throws FsException EAGAIN if the leader keeps changing
   */
  public ClusterSummary summary() {
    Sample sample = acrossElection(this::sampleNow);
    if (sample == null) {
      throw new FsException(Errno.EAGAIN, "the leader has just changed; try again");
    }
    MaintenanceStatus work = sample.maintenance();
    return new ClusterSummary(sample.state(), work.activities(), sample.report(), work.storage());
  }

  private Sample sampleNow() {
    ClusterState state = parts.state().get();
    Sample round = current(state);
    if (round != null) {
      return evaluate(round.poll(), round.observed(), round.figures());
    }
    VitalsPoll poll = VitalsPoll.take(state, parts.own(), parts.rpc(), FIRST_POLL_LIMIT);
    return sample(poll, Duration.ZERO, List.of());
  }

  /** Null unless another server leads and responds. */
  private @Nullable HealthReport leadersReport(ClusterState state) {
    ServerInfo leader = state.leader() == null ? null : state.map().server(state.leader());
    if (leader == null || state.hasLeader()) {
      return null;
    }
    CompletableFuture<HealthReport> report =
        parts
            .rpc()
            .question(
                leader.address(), MonitoringRpcs.HEALTH_FINDINGS, Empty.MESSAGE, REQUEST_LIMIT);
    Throwable failure = Futures.awaitFailure(report);
    if (failure != null) {
      LOG.debug("the leader does not report its health: {}", Reasons.of(failure));
      return null;
    }
    return report.resultNow();
  }
}
