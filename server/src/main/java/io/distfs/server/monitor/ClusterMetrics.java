package io.distfs.server.monitor;

import io.distfs.server.metadata.LeaderFigures;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.health.ClusterSummary;
import io.distfs.shared.health.DiskStatus;
import io.distfs.shared.health.HealthCode;
import io.distfs.shared.health.HealthReport;
import io.distfs.shared.health.Observations;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.MaintenanceStatus;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.RepairStatus;
import io.distfs.shared.message.ServerStatus;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.setting.Quota;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.store.StorageUsage;
import java.util.EnumSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of the whole cluster. Only the leader exports them, from the monitor's last round.
 */
public final class ClusterMetrics {
  private static final double QUOTA_NEAR_SHARE = 0.9;

  private final Metrics metrics;
  private final HealthMonitor monitor;

  private ClusterMetrics(Metrics metrics, HealthMonitor monitor) {
    this.metrics = metrics;
    this.monitor = monitor;
  }

  /** Registers them. */
  public static void export(Metrics metrics, HealthMonitor monitor) {
    ClusterMetrics cluster = new ClusterMetrics(metrics, monitor);
    metrics.gauges(
        "health_check",
        "1 while the health code applies.",
        List.of("code", "severity"),
        cluster::health);
    cluster.filesystem();
    cluster.replicas();
    cluster.servers();
    cluster.voters();
    cluster.dataServices();
    cluster.disks();
  }

  /** Every server says whether the cluster has a leader, and only the leader judges the rest. */
  private void health(Metrics.Samples out) {
    HealthMonitor.Sample sample = monitor.last();
    if (sample == null) {
      return;
    }
    HealthReport report = sample.report();
    for (HealthCode code :
        sample.figures() == null || report.has(HealthCode.NO_LEADER)
            ? EnumSet.of(HealthCode.NO_LEADER)
            : EnumSet.allOf(HealthCode.class)) {
      out.add(report.has(code) ? 1 : 0, code.name(), code.severity().word());
    }
  }

  private void filesystem() {
    Function<HealthMonitor.Sample, @Nullable Observations> space =
        sample -> sample.observed().totalBytes() > 0 ? sample.observed() : null;
    gauge(
        "filesystem_size_bytes", "Usable size after replication.", space, Observations::totalBytes);
    gauge(
        "filesystem_free_bytes",
        "Usable free space after replication.",
        space,
        Observations::freeBytes);
    gauge(
        "reclaimable_bytes",
        "Space that compaction could free.",
        sample -> sample.maintenance().reclaimableBytes() < 0 ? null : sample.maintenance(),
        MaintenanceStatus::reclaimableBytes);
    gauge(
        "inline_bytes",
        "File data that is stored in the metadata.",
        sample -> sample.maintenance().storage().isKnown() ? sample.maintenance().storage() : null,
        StorageUsage::inlineBytes);
    ofClasses(
        "class_bytes", "Data in each storage class but replicas.", StorageUsage.OfClass::bytes);
    ofClasses(
        "class_raw_bytes", "The same with parity or encryption.", StorageUsage.OfClass::rawBytes);
    figure("inodes", "Files, directories and other inodes.", LeaderFigures::inodes);
    figure("sessions", "Client sessions, stale ones included.", LeaderFigures::sessions);
    figure(
        "sessions_stale",
        "Sessions that are kept although their clients do not respond.",
        LeaderFigures::staleSessions);
    figure("locks", "File locks held.", LeaderFigures::locks);
    figure("leases", "Leases held.", LeaderFigures::leases);
    metrics.totals(
        "lease_recalls_total",
        "Leases recalled in this term.",
        List.of(),
        source(
            HealthMonitor.Sample::figures, (figures, out) -> out.add((double) figures.recalls())));
  }

  private void replicas() {
    Function<HealthMonitor.Sample, @Nullable RepairStatus> repair =
        sample -> sample.state().local().repair();
    gauge(
        "repair_pending_bytes",
        "Data to copy until every block has its replicas.",
        repair,
        RepairStatus::bytesToCopy);
    metrics.gauges(
        "blocks_degraded",
        "Blocks with fewer replicas than wanted.",
        List.of("state"),
        source(
            repair,
            (status, out) -> {
              out.add((double) status.withoutCopy(), "lost");
              out.add((double) status.withOneCopy(), "last_copy");
              out.add((double) status.withFewerCopies(), "under_replicated");
            }));
    metrics.gauges(
        "servers",
        "Servers of the cluster.",
        List.of("state"),
        source(
            HealthMonitor.Sample::state,
            (state, out) -> {
              Stream.of(ServerStatus.State.values())
                  .forEach(each -> out.add(0, Metrics.label(each)));
              state.local().servers().forEach(server -> out.add(1, Metrics.label(server.state())));
            }));
  }

  private void servers() {
    List<String> labels = List.of("server", "address", "host", "domain");
    metrics.gauges(
        "server_info",
        "Always 1; the labels describe the server that is scraped.",
        labels,
        out -> {
          HealthMonitor.Sample sample = monitor.last();
          if (sample != null) {
            addServers(sample, out, sample.state().answering()::equals, _ -> true);
          }
        });
    metrics.gauges(
        "server_up",
        "1 while the server reports to the leader.",
        labels,
        source(
            sample -> sample,
            (sample, out) ->
                addServers(
                    sample,
                    out,
                    _ -> true,
                    new ClusterSummary(sample.state(), List.of(), sample.report())::isAlive)));
    metrics.gauges(
        "server_slow",
        "1 while the server or one of its disks is slow.",
        labels,
        source(
            sample -> sample,
            (sample, out) ->
                addServers(sample, out, _ -> true, id -> sample.state().observation(id).isSlow())));
  }

  private static void addServers(
      HealthMonitor.Sample sample,
      Metrics.Samples out,
      Predicate<ServerId> which,
      Predicate<ServerId> value) {
    ClusterState state = sample.state().asOthersReachIt();
    for (ServerInfo server : state.map().servers()) {
      if (which.test(server.id())) {
        out.add(
            value.test(server.id()) ? 1 : 0,
            server.id().toString(),
            server.address().toString(),
            state.observation(server.id()).host(),
            server.failureDomain());
      }
    }
  }

  private void voters() {
    metrics.gauges(
        "voters",
        "Servers that vote, up or down. More than half must be up.",
        List.of("state"),
        source(
            HealthMonitor.Sample::state,
            (state, out) -> {
              Stream.of("up", "down").forEach(label -> out.add(0, label));
              state.local().servers().stream()
                  .filter(ServerStatus::voter)
                  .forEach(voter -> out.add(1, voter.isUp() ? "up" : "down"));
            }));
  }

  private void disks() {
    metrics.gauges(
        "disks",
        "Disks of the servers that respond.",
        List.of("state"),
        source(
            HealthMonitor.Sample::observed,
            (observed, out) -> {
              Stream.of(DiskStatus.State.values()).forEach(state -> out.add(0, state.word()));
              observed.servers().stream()
                  .flatMap(polled -> polled.vitals().disks().stream())
                  .forEach(disk -> out.add(1, disk.state().word()));
            }));
  }

  private void dataServices() {
    figure("snapshots", "Snapshots that exist.", figures -> figures.data().snapshots());
    figure(
        "snapshots_deleting",
        "Deleted snapshots whose data is still being freed.",
        figures -> figures.data().snapshotsDeleting());
    metrics.gauges(
        "saved_bytes",
        "Space saved in one replica.",
        List.of("method"),
        source(
            HealthMonitor.Sample::figures,
            (figures, out) -> {
              out.add((double) figures.data().savings().compressionBytes(), "compression");
              out.add((double) figures.data().savings().dedupBytes(), "dedup");
            }));
    metrics.gauges(
        "quotas",
        "Quotas by use: ok, near (90 % of a limit) or full.",
        List.of("state"),
        source(
            HealthMonitor.Sample::figures,
            (figures, out) -> {
              Stream.of("ok", "near", "full").forEach(state -> out.add(0, state));
              figures.data().quotas().forEach(quota -> out.add(1, state(quota)));
            }));
  }

  private static String state(Quota quota) {
    double share =
        Math.max(
            share(quota.bytes(), quota.bytesLimit()), share(quota.files(), quota.filesLimit()));
    if (share >= 1) {
      return "full";
    }
    return share >= QUOTA_NEAR_SHARE ? "near" : "ok";
  }

  private static double share(long used, long limit) {
    return limit == Setting.OFF ? 0 : (double) used / limit;
  }

  private void figure(String name, String help, ToLongFunction<LeaderFigures> value) {
    gauge(name, help, HealthMonitor.Sample::figures, value);
  }

  private <T> void gauge(
      String name,
      String help,
      Function<HealthMonitor.Sample, @Nullable T> part,
      ToLongFunction<T> value) {
    metrics.gauges(
        name,
        help,
        List.of(),
        source(part, (known, out) -> out.add((double) value.applyAsLong(known))));
  }

  /** What is unknown is left out, not exported as 0. */
  private <T> Metrics.Source source(
      Function<HealthMonitor.Sample, @Nullable T> part, BiConsumer<T, Metrics.Samples> values) {
    return out -> {
      HealthMonitor.Sample sample = monitor.last();
      T known = sample == null || sample.figures() == null ? null : part.apply(sample);
      if (known != null) {
        values.accept(known, out);
      }
    };
  }

  private void ofClasses(String name, String help, ToLongFunction<StorageUsage.OfClass> field) {
    metrics.gauges(
        name,
        help,
        List.of("class"),
        source(
            sample -> sample.maintenance().storage(),
            (usage, out) ->
                usage
                    .classes()
                    .forEach(each -> out.add((double) field.applyAsLong(each), each.name()))));
  }
}
