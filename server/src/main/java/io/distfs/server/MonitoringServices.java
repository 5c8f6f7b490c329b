package io.distfs.server;

import io.distfs.server.block.BlockStatistics;
import io.distfs.server.block.BlockStore;
import io.distfs.server.block.BlockUsage;
import io.distfs.server.cluster.ClusterService;
import io.distfs.server.dashboard.Dashboard;
import io.distfs.server.dashboard.History;
import io.distfs.server.maintenance.PooledHandler;
import io.distfs.server.metadata.LeaderFigures;
import io.distfs.server.monitor.ClusterMetrics;
import io.distfs.server.monitor.HealthMonitor;
import io.distfs.server.monitor.OwnVitals;
import io.distfs.server.raft.JRaftEngine;
import io.distfs.shared.dump.ProcessDump;
import io.distfs.shared.health.Vitals;
import io.distfs.shared.http.WebResponse;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.RequestHandler;
import io.distfs.shared.transport.Responder;
import io.distfs.shared.wire.HealthCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Wires the health checks, and the metrics of Raft, the disk and the cluster. */
final class MonitoringServices {
  private static final Duration PERIOD = Duration.ofSeconds(2);
  private static final String DISK = "data";

  private final ServerCore core;
  private final BlockStore blocks;
  private final OwnVitals vitals;
  private final HealthMonitor health;
  private final Dashboard dashboard;
  private final Supplier<LeaderFigures> figures;

  /** Sampled, because a scrape must not wait for a disk. */
  private volatile Optional<BlockUsage> usage = Optional.empty();

  MonitoringServices(
      ServerCore core,
      BlockStore blocks,
      ClusterService cluster,
      MetadataServices metadata,
      BooleanSupplier isScrubOverdue) {
    this.core = core;
    this.blocks = blocks;
    figures = () -> metadata.figures(core.state());
    vitals =
        new OwnVitals(
            List.of(core.raft().logWrites(), blocks.fsyncs()), this::diskErrors, isScrubOverdue);
    health =
        new HealthMonitor(
            new HealthMonitor.Parts(
                cluster::state,
                () -> core.raft().group().voters(),
                core.maintenance()::status,
                figures,
                this::ownVitals,
                core.rpc(),
                System::nanoTime));
    core.routes().put("/api/v1/health", _ -> WebResponse.json(health.report().json()));
    dashboard = new Dashboard(cluster::state, health::report, core.rpc());
    core.routes().putAll(dashboard.routes());
    ClusterMetrics.export(core.metrics(), health);
    exportRaft(core.metrics(), core.raft());
    exportDisk(core.metrics());
  }

  private Vitals ownVitals() {
    return core.parts().vitals(vitals.get());
  }

  private void serveVitals(Request request, Responder responder) {
    request.payload().close();
    responder.reply(HealthCodec.encodeVitals(ownVitals()), Payload.empty());
  }

  private long diskErrors() {
    BlockStatistics events = blocks.statistics();
    return events.checksumMismatches() + Math.max(events.ioErrors(), events.filesSealed());
  }

  private void exportRaft(Metrics metrics, JRaftEngine raft) {
    metrics.gauge("raft_is_leader", "1 on the leader.", () -> raft.isLeader() ? 1 : 0);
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

  private void exportDisk(Metrics metrics) {
    blocks.export(metrics, DISK);
    metrics.gauges(
        "disk_used_bytes",
        "Space that blocks take.",
        List.of("disk"),
        out -> usage.ifPresent(now -> out.add((double) now.usedBytes(), DISK)));
    metrics.gauges(
        "disk_capacity_bytes",
        "Space for blocks.",
        List.of("disk"),
        out -> usage.ifPresent(now -> out.add((double) now.totalBytes(), DISK)));
  }

  void schedule(Closing closing, Chores chores) {
    // On separate threads: the disk that hangs one must not keep the other from saying so.
    Chores monitor = closing.add("monitor", new Chores("distfs-monitor"));
    monitor.every(PERIOD, "sampling the disk's health", () -> vitals.sample(System.nanoTime()));
    monitor.every(PERIOD, "checking the cluster's health", health::run);
    monitor.every(History.PERIOD, "sampling the charts", () -> dashboard.sample(figures));
    chores.every(
        PERIOD,
        "sampling the disk's usage",
        () -> usage = blocks.isOpen() ? Optional.of(blocks.usage()) : Optional.empty());
  }

  Map<MessageKind, RequestHandler> adminHandlers() {
    return Map.of(
        MessageKind.METRICS,
        ProcessDump.metrics(core.metrics()),
        MessageKind.THREADS,
        ProcessDump.threads());
  }

  Map<MessageKind, RequestHandler> handlers() {
    return Map.of(
        MessageKind.VITALS,
        this::serveVitals,
        MessageKind.HISTORY,
        PooledHandler.ofHeaders(core.pools().readers(), _ -> dashboard.encodedHistory()),
        MessageKind.HEALTH,
        PooledHandler.ofHeaders(
            core.pools().readers(), _ -> HealthCodec.encodeReport(health.ownReport())));
  }
}
