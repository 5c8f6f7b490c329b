package io.distfs.server.assembly;

import io.distfs.server.cluster.ClusterService;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.DiskWatch;
import io.distfs.server.damage.MetadataDamage;
import io.distfs.server.dashboard.Dashboard;
import io.distfs.server.dashboard.History;
import io.distfs.server.disk.BlockSpace;
import io.distfs.server.disk.DiskArray;
import io.distfs.server.metadata.LeaderFigures;
import io.distfs.server.monitor.ClusterMetrics;
import io.distfs.server.monitor.EventService;
import io.distfs.server.monitor.HealthMonitor;
import io.distfs.server.monitor.OwnVitals;
import io.distfs.server.raft.RaftMember;
import io.distfs.server.task.TaskLane;
import io.distfs.server.task.TaskSpec;
import io.distfs.shared.dump.ProcessDump;
import io.distfs.shared.health.Health;
import io.distfs.shared.health.MetadataDisk;
import io.distfs.shared.health.Observations;
import io.distfs.shared.health.OperationTimes;
import io.distfs.shared.health.Vitals;
import io.distfs.shared.http.Route;
import io.distfs.shared.http.WebResponse;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.metrics.Timer;
import io.distfs.shared.route.Routes;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.MonitoringRpcs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Wires the health checks, and the metrics of Raft and the cluster. */
public final class MonitoringServices {
  private static final Duration PERIOD = Duration.ofSeconds(2);
  private static final Duration EVENTS_PERIOD = Duration.ofMillis(500);

  private final ServerCore core;
  private final DiskArray blocks;
  private final DiskWatch dataDisk;
  private final OwnVitals vitals;
  private final HealthMonitor health;
  private final EventService events;
  private final Dashboard dashboard;
  private final Supplier<LeaderFigures> figures;

  MonitoringServices(
      ServerCore core,
      DiskArray blocks,
      ClusterService cluster,
      MetadataServices metadata,
      BooleanSupplier isScrubOverdue) {
    this.core = core;
    this.blocks = blocks;
    this.dataDisk = core.dataDisk();
    figures = metadata::figures;
    vitals =
        new OwnVitals(
            () ->
                Stream.concat(Stream.of(core.raft().logWrites()), blocks.disks().fsyncs().stream())
                    .toList(),
            () -> blocks.disks().errors() + core.damage().errors(),
            isScrubOverdue);
    health =
        new HealthMonitor(
            new HealthMonitor.Parts(
                cluster::state,
                () -> core.board().isComplete(core.state().clusterMap()),
                () -> core.raft().group().voters(),
                core.maintenance()::status,
                figures,
                this::ownVitals,
                core.rpc(),
                Scheduler.current()::nanos));
    cluster.observeWith(state -> health.observations(state, core.peers()::host));
    events =
        new EventService(
            new EventService.Parts(
                health,
                core.raft(),
                core.board(),
                core.rpc(),
                core.folder().layout().events(),
                core.folder().map().cluster()));
    dashboard = new Dashboard(cluster::state, health::summary, events::events, core.rpc());
    core.routes().putAll(dashboard.routes());
    ClusterMetrics.export(core.metrics(), health);
    exportRaft(core.metrics(), core.raft());
    core.metrics()
        .gauge(
            "metadata_disk_free_bytes",
            "Free space on the data directory's filesystem.",
            () -> metadataDisk().freeBytes());
    core.metrics()
        .gauge(
            "metadata_disk_capacity_bytes",
            "Size of the data directory's filesystem.",
            () -> metadataDisk().totalBytes());
    core.maintenance().addActivities(health::diskActivities);
  }

  /** Until a new server has heard from the others it has no services, but must not look healthy. */
  public static void reportNoLeader(DataFolder folder, Metrics metrics, Map<String, Route> routes) {
    ClusterState alone = new ClusterState(folder.map(), folder.self().id(), null, List.of());
    routes.put(
        Dashboard.HEALTH_PATH,
        () -> WebResponse.json(Health.evaluate(alone, List.of(), Observations.NONE).json()));
    exportLeadership(metrics, () -> false); // the later value is added to it
  }

  private static void exportLeadership(Metrics metrics, BooleanSupplier leads) {
    metrics.gauge("raft_is_leader", "1 on the leader.", () -> leads.getAsBoolean() ? 1 : 0);
  }

  boolean isAnyMetadataDiskShort() {
    Predicate<MetadataDisk> isShort =
        disk -> DiskWatch.isShort(disk.freeBytes(), BlockSpace.reserveBytes(disk.totalBytes()));
    return isShort.test(metadataDisk()) || health.hasMetadataDisk(isShort);
  }

  private Vitals ownVitals() {
    return core.parts()
        .vitals(
            vitals
                .get()
                .withDisks(blocks.disks().status())
                .withMetadataDisk(metadataDisk())
                .withTimes(times())
                .withTaskProblems(core.tasks().problems()));
  }

  private List<OperationTimes> times() {
    List<OperationTimes> times =
        new ArrayList<>(List.of(times("", "log fsync", core.raft().logWrites())));
    blocks
        .disks()
        .timers()
        .forEach(
            (disk, timers) ->
                timers.forEach((operation, timer) -> times.add(times(disk, operation, timer))));
    return times;
  }

  private static OperationTimes times(String disk, String operation, Timer timer) {
    return new OperationTimes(disk, operation, timer.count(), timer.nanos());
  }

  private MetadataDisk metadataDisk() {
    MetadataDisk disk = dataDisk.status(blocks.disks().sharesMetadataDisk());
    MetadataDamage damage = core.damage().damage();
    return damage == null ? disk : disk.withDamage(damage.finding());
  }

  private void exportRaft(Metrics metrics, RaftMember raft) {
    exportLeadership(metrics, raft::isLeader);
    metrics.gauge(
        "raft_has_leader", "1 if this server knows a leader.", () -> raft.leader() == null ? 0 : 1);
    metrics.gauge("raft_term", "The term of the last known leader.", raft::term);
    metrics.gauge(
        "raft_applied_index", "The last log entry applied here.", core.state()::appliedIndex);
    metrics
        .timers("commit_duration_seconds", "Time from proposing a log entry to applying it.")
        .put(raft.commits());
    metrics
        .timers("wal_fsync_duration_seconds", "Time to append to the Raft log and fsync it.")
        .put(raft.logWrites());
    LongAdder entries = metrics.counters("commits_total", "Log entries applied here.").of();
    LongAdder commands =
        metrics.counters("commit_commands_total", "Commands in those entries.").of();
    core.state()
        .onApplied(
            (applied, _) -> {
              entries.increment();
              commands.add(applied.size());
            });
  }

  void schedule(Closing closing) {
    TaskLane monitor = closing.add("monitor", core.tasks().lane("distfs-monitor"));
    monitor.repeat(
        TaskSpec.onEveryServer("vitals", PERIOD), () -> vitals.sample(Scheduler.current().nanos()));
    monitor.repeat(TaskSpec.onEveryServer("health", PERIOD), health::run);
    monitor.repeat(
        TaskSpec.onEveryServer("charts", History.PERIOD),
        () -> dashboard.sample(figures, core.raft().commits(), core.raft().logWrites()));
    // Saving them may hang with the disk, which the health checks must still report.
    closing
        .add("events", core.tasks().lane("distfs-events"))
        .repeat(TaskSpec.onEveryServer("events", EVENTS_PERIOD), events::run);
  }

  void register(Routes routes) {
    Executor readers = core.pools().readers();
    ProcessDump.register(routes, core.metrics());
    dashboard.register(routes, readers);
    routes.serve(MonitoringRpcs.VITALS, _ -> ownVitals());
    routes.serve(MonitoringRpcs.EVENTS, readers, events::respond);
    routes.serve(MonitoringRpcs.HEALTH, readers, _ -> health.summary());
  }
}
