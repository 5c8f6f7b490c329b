package io.distfs.server.monitor;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.server.metadata.LeaderFigures;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.health.DiskStatus;
import io.distfs.shared.health.Finding;
import io.distfs.shared.health.Health;
import io.distfs.shared.health.HealthCode;
import io.distfs.shared.health.HealthReport;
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
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.ClusterCodec;
import io.distfs.shared.wire.HealthCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongSupplier;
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
  private static final long RELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ReentrantLock lock = Scheduler.current().newLock();
  private final Parts parts;
  private final SlowPeers slowPeers = new SlowPeers();
  private long repairBusyNanos;
  private volatile @Nullable Sample last;

  @GuardedBy("lock")
  private @Nullable CompletableFuture<HealthReport> relayed;

  @GuardedBy("lock")
  private long relayedNanos;

  /**
   * What it works with.
   *
   * @param maintenance asked only while this server leads, like {@code figures}
   */
  public record Parts(
      Supplier<ClusterState> state,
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
      Observations observed,
      @Nullable LeaderFigures figures,
      HealthReport report,
      List<Finding> findings) {
    boolean hasPolled() {
      return !observed.servers().isEmpty();
    }
  }

  /** Over these parts, which stay the caller's. */
  public HealthMonitor(Parts parts) {
    this.parts = parts;
    this.repairBusyNanos = parts.nanoClock().getAsLong();
  }

  /** One round, every few seconds. */
  public void run() {
    ClusterState state = parts.state().get();
    Duration repairIdle = repairIdle(state.local().repair());
    HealthReport leaders = leadersReport(state);
    try {
      last =
          leaders == null
              ? sample(state, repairIdle, REQUEST_LIMIT, polled -> compare(state, polled))
              : new Sample(
                  parts.nanoClock().getAsLong(),
                  state,
                  MaintenanceStatus.UNKNOWN,
                  Observations.NONE,
                  null,
                  leaders,
                  List.of());
    } catch (NotLeaderException _) {
      last = null;
    }
  }

  private Sample sample(
      ClusterState state, Duration repairIdle, Duration limit, Comparison comparison) {
    LeaderFigures figures = leads(state) ? parts.figures().get() : null;
    MaintenanceStatus maintenance =
        leads(state) ? parts.maintenance().get() : MaintenanceStatus.UNKNOWN;
    Observations observed = observe(state, repairIdle, figures, limit, comparison);
    List<Finding> findings = Health.findings(state, maintenance.activities(), observed);
    return new Sample(
        parts.nanoClock().getAsLong(),
        state,
        maintenance,
        observed,
        figures,
        new HealthReport(findings.stream().map(Finding::check).toList()),
        findings);
  }

  /** Finds what is slow among the servers that have responded. */
  private interface Comparison extends Function<List<Observations.Polled>, List<Slowness>> {}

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

  private static boolean leads(ClusterState state) {
    return state.answering().equals(state.leader());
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

  private Observations observe(
      ClusterState state,
      Duration repairIdle,
      @Nullable LeaderFigures figures,
      Duration limit,
      Comparison comparison) {
    Map<ServerId, CompletableFuture<Observations.Polled>> polls = new TreeMap<>();
    state
        .map()
        .servers()
        .forEach(
            server ->
                polls.put(server.id(), poll(server, server.id().equals(state.answering()), limit)));
    List<Observations.Polled> polled = new ArrayList<>();
    Set<ServerId> unreachable = new HashSet<>();
    polls.forEach(
        (server, poll) -> {
          try {
            polled.add(poll.join());
          } catch (CompletionException e) {
            boolean isOlder =
                e.getCause() instanceof FsException known && known.errno() == Errno.EOPNOTSUPP;
            if (!isOlder) {
              unreachable.add(server);
            }
          }
        });

    return new Observations(
        polled,
        unreachable,
        parts.voters().get(),
        repairIdle,
        figures == null ? 0 : figures.totalBytes(),
        figures == null ? 0 : figures.freeBytes(),
        comparison.apply(polled));
  }

  private CompletableFuture<Observations.Polled> poll(
      ServerInfo server, boolean isSelf, Duration limit) {
    long asked = Scheduler.current().millis();
    CompletableFuture<Vitals> vitals =
        isSelf
            ? CompletableFuture.completedFuture(parts.own().get())
            : parts
                .rpc()
                .question(
                    server.address(), MessageKind.VITALS, HealthCodec.encodeVitalsRequest(), limit)
                .thenApply(HealthCodec::decodeVitals);
    return vitals.thenApply(
        told -> new Observations.Polled(server.id(), told, asked, Scheduler.current().millis()));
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
    Sample sample = last;
    Map<ServerId, Boolean> responds = new HashMap<>();
    if (sample != null && !state.hasLeader() && sample.hasPolled()) {
      sample
          .state()
          .map()
          .servers()
          .forEach(
              server ->
                  responds.put(
                      server.id(), !sample.observed().unreachable().contains(server.id())));
    }
    List<Finding> slow =
        sample == null || !state.hasLeader()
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
                    responds.get(id),
                    slow.stream()
                        .filter(finding -> id.equals(finding.server()))
                        .map(Finding::object)
                        .distinct()
                        .toList()))
        .toList();
  }

  /** Null before the first round, and for a round after losing the leadership. */
  @Nullable Sample last() {
    return last;
  }

  /** This server's own view, as {@code HEALTH} returns it. May block for a second. */
  public HealthReport ownReport() {
    ClusterState state = parts.state().get();
    Sample sample = last;
    try {
      // A round from before an election lacks what a leader checks, or who is down without one.
      boolean isCurrent =
          sample != null && sample.hasPolled() && (sample.figures() != null) == leads(state);
      if (!isCurrent && (leads(state) || state.leader() == null)) {
        return sample(state, Duration.ZERO, FIRST_POLL_LIMIT, _ -> List.of()).report();
      }
      return Health.evaluate(
          state,
          leads(state) ? parts.maintenance().get().activities() : List.of(),
          sample == null ? Observations.NONE : sample.observed());
    } catch (NotLeaderException _) {
      return Health.evaluate(
          new ClusterState(state.map(), state.answering(), null, List.of(), state.local()),
          List.of(),
          Observations.NONE);
    }
  }

  /**
   * The leader's report, asked for at most once a second; this server's own if none responds.
   * Blocks.
   */
  public HealthReport report() {
    HealthReport leaders = leadersReport(parts.state().get());
    return leaders == null ? ownReport() : leaders;
  }

  /** Null unless another server leads and responds. */
  private @Nullable HealthReport leadersReport(ClusterState state) {
    ServerInfo leader = state.leader() == null ? null : state.map().server(state.leader());
    if (leader == null || leads(state)) {
      return null;
    }
    try {
      return relay(leader.address()).join();
    } catch (CompletionException e) {
      LOG.debug("the leader does not report its health: {}", Reasons.of(e.getCause()));
      return null;
    }
  }

  private CompletableFuture<HealthReport> relay(HostPort leader) {
    lock.lock();
    try {
      long now = parts.nanoClock().getAsLong();
      if (relayed == null || now - relayedNanos >= RELAY_NANOS) {
        relayedNanos = now;
        relayed =
            parts
                .rpc()
                .question(leader, MessageKind.HEALTH, ByteBuffer.allocate(0), REQUEST_LIMIT)
                .thenApply(HealthCodec::decodeReport)
                .exceptionallyCompose(
                    failure ->
                        failure.getCause() instanceof FsException known
                                && known.errno() == Errno.EOPNOTSUPP
                            ? ofOlderLeader(leader)
                            : CompletableFuture.failedFuture(failure));
      }
      return relayed;
    } finally {
      lock.unlock();
    }
  }

  private CompletableFuture<HealthReport> ofOlderLeader(HostPort leader) {
    return parts
        .rpc()
        .question(leader, MessageKind.CLUSTER, ClusterCodec.encodeQuestion(), REQUEST_LIMIT)
        .thenApply(
            reply ->
                Health.evaluate(ClusterCodec.decodeState(reply), List.of(), Observations.NONE));
  }
}
