package io.distfs.server.scrub;

import io.distfs.server.maintenance.Job;
import io.distfs.shared.config.ByteSize;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.ScrubReport;
import io.distfs.shared.maintenance.ScrubRequest;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The work of one {@code distfs scrub} on the leader: polls each server's pass. Thread-safe. */
final class ScrubJob implements Job {
  /** A server that restarts within this time scrubs again; a longer absence fails the command. */
  private static final long ABSENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  private final ClusterScrub cluster;
  private final List<ServerId> servers;
  private final long id = Scheduler.current().random().nextLong(1, Long.MAX_VALUE);
  private final long beganNanos = Scheduler.current().nanos();
  private final long appliedIndex;
  private final Map<ServerId, Heard> heard = new ConcurrentHashMap<>();
  private final AtomicReference<@Nullable CompletableFuture<List<String>>> lostFiles =
      new AtomicReference<>();

  private record Heard(ScrubReport report, long nanos) {}

  ScrubJob(ClusterScrub cluster, List<ServerId> servers) {
    this.cluster = cluster;
    this.servers = servers;
    this.appliedIndex = cluster.state().appliedIndex();
  }

  @Override
  public JobProgress progress() {
    cluster
        .poll(unfinished(), new ScrubRequest(id, appliedIndex))
        .forEach(
            (server, report) -> heard.put(server, new Heard(report, Scheduler.current().nanos())));
    return state()
        .with("bytesRead", sum(ScrubReport::bytesRead))
        .with("damaged", sum(ScrubReport::damaged))
        .with("repaired", sum(ScrubReport::repaired));
  }

  private JobProgress state() {
    String summary =
        "%s read, %d replicas damaged, %d repaired"
            .formatted(
                ByteSize.about(sum(ScrubReport::bytesRead)),
                sum(ScrubReport::damaged),
                sum(ScrubReport::repaired));
    List<ServerId> unfinished = unfinished();
    if (unfinished.stream()
        .anyMatch(
            server -> Scheduler.current().nanos() - last(server).nanos() < ABSENCE_NANOS_MAX)) {
      return JobProgress.running(
          summary + "; servers " + unfinished + " are not done", sum(ScrubReport::bytesLeft));
    }
    List<String> reasons = new ArrayList<>();
    Set<BlockId> lost = new HashSet<>();
    for (ServerId server : servers) {
      ScrubReport report = last(server).report();
      lost.addAll(report.lost());
      if (!report.finished()) {
        reasons.add("server " + server + " does not respond, so its replicas were not read");
      } else if (!report.failure().isEmpty()) {
        reasons.add("server " + server + ": " + report.failure());
      }
    }
    if (lost.isEmpty()) {
      return reasons.isEmpty()
          ? JobProgress.done(summary)
          : JobProgress.failed(summary + "; " + String.join("; ", reasons));
    }
    CompletableFuture<List<String>> files =
        Objects.requireNonNull(
            lostFiles.updateAndGet(begun -> begun == null ? cluster.filesIn(lost) : begun));
    if (!files.isDone()) {
      return JobProgress.running(summary + "; looking for the affected files", 0);
    }
    reasons.add(
        "blocks without an intact replica: "
            + lost.size()
            + "; restore these files from a backup"
            + (files.join().size() < JobProgress.FILES_MAX ? "" : ", then scrub again for more"));
    return JobProgress.failed(summary + "; " + String.join("; ", reasons))
        .withLostFiles(files.join());
  }

  private List<ServerId> unfinished() {
    return servers.stream().filter(server -> !last(server).report().finished()).toList();
  }

  private Heard last(ServerId server) {
    return heard.getOrDefault(server, new Heard(ScrubReport.QUEUED, beganNanos));
  }

  private long sum(ToLongFunction<ScrubReport> field) {
    return heard.values().stream().map(Heard::report).mapToLong(field).sum();
  }
}
