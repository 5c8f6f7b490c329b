package io.distfs.server.dashboard;

import io.distfs.server.metadata.LeaderFigures;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.health.ClusterEvent;
import io.distfs.shared.health.ClusterSummary;
import io.distfs.shared.http.Route;
import io.distfs.shared.http.WebResponse;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.inspect.DiskSurvey;
import io.distfs.shared.inspect.LockInfo;
import io.distfs.shared.inspect.SessionInfo;
import io.distfs.shared.inspect.Traffic;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.metrics.Timer;
import io.distfs.shared.route.Routes;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.MonitoringRpcs;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.Empty;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The routes of the page and of the JSON API. Thread-safe. */
public final class Dashboard {
  /** The one route that a server also has while it waits for the others of a new cluster. */
  public static final String HEALTH_PATH = "/api/v1/health";

  private static final Logger LOG = LoggerFactory.getLogger(Dashboard.class);
  private static final int LOCKS_MAX = 1000;
  private static final int QUOTAS_MAX = 10;
  private static final int PAGE_EVENTS_MAX = 20;
  private static final Duration DISKS_LIMIT = Duration.ofSeconds(1);

  // For figures that make the leader scan a table.
  private static final Duration SCAN_LIFETIME = Duration.ofSeconds(30);

  private final LeaderReader leader;
  private final Supplier<List<ClusterEvent>> events;
  private final MeanTime commits = new MeanTime();
  private final MeanTime logWrites = new MeanTime();
  private final History history = new History();
  private final Cached<ClusterSummary> summary;

  private final Cached<List<SessionInfo>> mounts;
  private final Cached<List<LockInfo>> locks;
  private final Cached<List<QuotaRow>> quotas;
  private final Cached<DiskSurvey> disks;
  private final Map<String, Cached<Object>> figures;

  /** {@code own} is this server's view of the cluster, and {@code ownSummary} adds its health. */
  public Dashboard(
      Supplier<ClusterState> own,
      Supplier<ClusterSummary> ownSummary,
      Supplier<List<ClusterEvent>> events,
      RpcClient rpc) {
    this.events = events;
    LeaderReader reader = new LeaderReader(own, rpc);
    this.leader = reader;

    this.summary = cached(() -> reader.summary(ownSummary));
    this.mounts = cached(() -> reader.inspector().mountsWithModes());
    this.locks = cached(() -> reader.inspector().locks(LOCKS_MAX));
    this.quotas =
        new Cached<>(() -> reader.quotas(QUOTAS_MAX), SCAN_LIFETIME, Scheduler.current()::nanos);
    this.disks =
        cached(
            () ->
                DiskSurvey.take(
                    withSlowDisks(own.get(), summary.load()),
                    server ->
                        rpc.question(server, MonitoringRpcs.VITALS, Empty.MESSAGE, DISKS_LIMIT)));
    this.figures =
        Map.of(
            "space",
            cached(reader::space),
            "savings",
            cached(reader::savings),
            "snapshots",
            new Cached<>(reader::snapshots, SCAN_LIFETIME, Scheduler.current()::nanos),
            "history",
            cached(() -> HistoryCodec.json(reader.history())));
  }

  /** The leader's state names the slow disks, but the survey does not wait long for it. */
  private static ClusterState withSlowDisks(
      ClusterState own, CompletableFuture<ClusterSummary> leaders) {
    return Scheduler.current()
        .completeOnTimeout(
            leaders.thenApply(
                summary -> own.withObservations(summary.state().local().observations())),
            own,
            DISKS_LIMIT)
        .join();
  }

  private static <T> Cached<T> cached(Supplier<T> loader) {
    return new Cached<>(loader, Duration.ofSeconds(1), Scheduler.current()::nanos);
  }

  /** The handler of each path. */
  public Map<String, Route> routes() {
    Map<String, Route> routes = new HashMap<>(StaticFiles.routes());
    routes.put("/api/v1/status", () -> WebResponse.json(summary.get().statusJson()));
    routes.put(HEALTH_PATH, () -> WebResponse.json(summary.get().health().json()));
    routes.put("/api/v1/servers", () -> WebResponse.json(summary.get().serversJson()));
    routes.put("/api/v1/disks", () -> WebResponse.json(disks.get().json()));
    routes.put(
        "/api/v1/events",
        () -> WebResponse.json(events.get().stream().map(ClusterEvent::json).toList()));
    routes.put("/api/v1/mounts", () -> WebResponse.json(mountsJson(mounts.get())));
    routes.put("/api/v1/locks", () -> WebResponse.json(locksJson(locks.get())));
    routes.put("/api/overview", () -> WebResponse.json(overview()));
    return routes;
  }

  /**
   * All that the page shows. The parts load in parallel, and one that fails is replaced by its
   * reason.
   */
  private Map<String, Object> overview() {
    Map<String, CompletableFuture<?>> parts = new TreeMap<>();
    CompletableFuture<ClusterSummary> cluster = summary.load();
    parts.put("server", cluster.thenApply(loaded -> loaded.state().answering().value()));
    parts.put("status", cluster.thenApply(ClusterSummary::statusJson));
    parts.put("servers", cluster.thenApply(ClusterSummary::serversJson));
    parts.put("disks", disks.load().thenApply(DiskSurvey::json));
    parts.put("health", cluster.thenApply(loaded -> loaded.health().json()));
    parts.put("mounts", mounts.load().thenApply(Dashboard::mountsJson));
    parts.put("locks", locks.load().thenApply(Dashboard::locksJson));
    parts.put(
        "quotas", quotas.load().thenApply(rows -> rows.stream().map(QuotaRow::json).toList()));
    figures.forEach((name, figure) -> parts.put(name, figure.load()));

    Map<String, Object> json = new TreeMap<>();
    Map<String, String> unavailable = new TreeMap<>();
    parts.forEach(
        (name, part) -> {
          try {
            json.put(name, Futures.join(part));
          } catch (FsException e) {
            unavailable.put(name, e.detail());
          }
        });
    json.put(
        "events",
        events.get().reversed().stream().limit(PAGE_EVENTS_MAX).map(ClusterEvent::json).toList());
    json.put("unavailable", unavailable);
    return json;
  }

  private static List<?> mountsJson(List<SessionInfo> sessions) {
    return sessions.stream().map(SessionInfo::json).toList();
  }

  private static List<?> locksJson(List<LockInfo> held) {
    return held.stream().map(LockInfo::json).toList();
  }

  /** Extends the charts if this server leads. Call every {@link History#PERIOD}. */
  public void sample(Supplier<LeaderFigures> space, Timer commitTimes, Timer logTimes) {
    History.Latency latency =
        new History.Latency(commits.micros(commitTimes), logWrites.micros(logTimes));
    ClusterState state = leader.own().get();
    if (!state.answering().equals(state.leader())) {
      history.clear();
      return;
    }
    try {
      Map<SessionId, Traffic> totals = new HashMap<>();
      for (SessionInfo session : mounts.get()) {
        if (session.report() != null) {
          totals.put(session.holder().session(), session.report().traffic());
        }
      }
      LeaderFigures now = space.get();
      RepairStatus repair = state.local().repair();
      history.add(
          Scheduler.current().now().getEpochSecond(),
          totals,
          now.totalBytes() == 0 ? -1 : now.totalBytes() - now.freeBytes(),
          repair == null ? -1 : repair.bytesToCopy(),
          latency);
    } catch (FsException | NotLeaderException e) {
      LOG.debug("no sample for the charts: {}", Reasons.of(e)); // usual around an election
    }
  }

  /** Serves HISTORY on that pool. */
  public void register(Routes routes, Executor pool) {
    routes.serve(HistoryCodec.RPC, pool, _ -> history.samples());
  }
}
