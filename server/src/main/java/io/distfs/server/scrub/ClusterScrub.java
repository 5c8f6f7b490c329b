package io.distfs.server.scrub;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.query.StoredExtents;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.ServerStates;
import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.maintenance.Job;
import io.distfs.server.metadata.MetadataState;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.config.ByteSize;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.ScrubReport;
import io.distfs.shared.maintenance.ScrubRequest;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's view of the scrubs of all servers. Thread-safe.
 *
 * @param scrubbers sends a request to a server
 * @param scans runs what reads the whole state
 */
public record ClusterScrub(
    MetadataState state,
    ReportBoard board,
    BiFunction<ServerId, ScrubRequest, CompletableFuture<ScrubReport>> scrubbers,
    Executor scans) {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterScrub.class);

  /** Well within what {@code distfs status} waits for the leader. */
  private static final long POLL_MILLIS_MAX = 1000;

  /** Starts a pass on one server, or on all that are not out if the ID is 0. */
  public Job start(long server) {
    ServerStates states;
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      states = new StateFacts(snapshot).serverStates();
    }
    List<ServerId> servers =
        state.clusterMap().servers().stream()
            .map(ServerInfo::id)
            .filter(id -> server == 0 ? !states.of(id).out() : id.value() == server)
            .toList();
    if (servers.isEmpty()) {
      throw new FsException(
          Errno.ENOENT, "there is no server " + server + "; see 'distfs servers'");
    }
    return new ScrubJob(this, servers);
  }

  /** The line for {@code distfs status}, if a responsive server is partway through a pass. */
  public List<Activity> activities() {
    List<ServerId> alive =
        board.members().stream()
            .filter(ClusterState.Member::alive)
            .map(member -> member.report().server())
            .toList();
    List<ScrubReport> running =
        poll(alive, ScrubRequest.CURRENT).values().stream()
            .filter(report -> !report.finished() && report.bytesRead() > 0)
            .toList();
    if (running.isEmpty()) {
      return List.of();
    }
    String detail =
        "%s read, %d replicas damaged"
            .formatted(
                ByteSize.about(running.stream().mapToLong(ScrubReport::bytesRead).sum()),
                running.stream().mapToLong(ScrubReport::damaged).sum());
    var seconds = running.stream().mapToLong(ScrubReport::secondsLeft).summaryStatistics();
    return List.of(
        new Activity(
            "scrub",
            detail,
            running.stream().mapToLong(ScrubReport::bytesLeft).sum(),
            seconds.getMin() < 0 ? -1 : seconds.getMax(),
            false));
  }

  /** The reports of those servers that respond in time. */
  Map<ServerId, ScrubReport> poll(List<ServerId> servers, ScrubRequest request) {
    Map<ServerId, CompletableFuture<ScrubReport>> calls = new HashMap<>();
    servers.forEach(
        server ->
            calls.put(
                server,
                Scheduler.current()
                    .orTimeout(
                        scrubbers.apply(server, request), Duration.ofMillis(POLL_MILLIS_MAX))));
    Map<ServerId, ScrubReport> reports = new HashMap<>();
    calls.forEach(
        (server, call) -> {
          Throwable failure = Futures.awaitFailure(call);
          if (failure == null) {
            reports.put(server, call.resultNow());
          } else {
            LOG.debug("no scrub report from server {}: {}", server, Reasons.of(failure));
          }
        });
    return reports;
  }

  /** Paths of the first files that reference these blocks. Restored replicas have no inode hint. */
  CompletableFuture<List<String>> filesIn(Set<BlockId> blocks) {
    return CompletableFuture.supplyAsync(
        () -> {
          try (MetaStore.Snapshot snapshot = state.snapshot()) {

            Set<BlockId> lost =
                blocks.stream().map(new StateFacts(snapshot)::parentOf).collect(Collectors.toSet());
            return new StoredExtents(snapshot).pathsOf(lost, JobProgress.FILES_MAX);
          }
        },
        scans);
  }
}
