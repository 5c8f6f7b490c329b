package io.distfs.server.monitor;

import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.raft.RaftMember;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.health.ClusterEvent;
import io.distfs.shared.health.Observations;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.MonitoringRpcs;
import io.distfs.shared.transport.RpcClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the cluster's events and keeps them on every server. They are not in the Raft log,
 * because the events that matter most happen without a quorum. {@link #run} is for one thread, the
 * rest thread-safe.
 */
public final class EventService {
  private static final Logger LOG = LoggerFactory.getLogger(EventService.class);
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(1);

  private final Parts parts;
  private final EventLog log = new EventLog();
  private final EventDetector detector = new EventDetector();
  private long examinedNanos;
  private long savedDigest;

  /** What it works with; all of it stays the caller's. */
  public record Parts(
      HealthMonitor monitor,
      RaftMember raft,
      ReportBoard board,
      RpcClient rpc,
      Path file,
      ClusterId cluster) {}

  /** Reads the stored history. */
  public EventService(Parts parts) {
    this.parts = parts;
    log.merge(EventFile.load(parts.file(), parts.cluster()));
    savedDigest = log.digest();
  }

  /** Oldest first. */
  public List<ClusterEvent> events() {
    return log.events();
  }

  /** The response to {@code EVENTS}: no events for a server whose digest shows that it has them. */
  public List<ClusterEvent> respond(Optional<Long> digest) {
    return digest.isPresent() && digest.get() == log.digest() ? List.of() : log.events();
  }

  /** Examines the monitor's last round, if it is new. */
  public void run() {
    HealthMonitor.Sample sample = parts.monitor().last();
    if (sample == null || sample.takenNanos() == examinedNanos) {
      return;
    }
    examinedNanos = sample.takenNanos();
    ClusterState state = sample.state();
    EventDetector.Round round = round(sample);
    fetch(state, round.polled()); // first, or a new leader would repeat what the last one recorded
    log.merge(detector.detect(round, log.events()));
    if (log.digest() != savedDigest) {
      savedDigest = log.digest();
      EventFile.save(parts.file(), parts.cluster(), log.events());
    }
  }

  private EventDetector.Round round(HealthMonitor.Sample sample) {
    ClusterState state = sample.state();
    long term = parts.raft().term();
    boolean stillLeads = state.hasLeader() && parts.raft().isLeader();
    return new EventDetector.Round(
        Scheduler.current().millis(),
        state,
        stillLeads ? term : 0,
        state.leader() != null && parts.raft().isCaughtUp(),
        stillLeads && parts.board().isComplete(state.map()),
        sample.observed().servers().stream()
            .map(Observations.Polled::server)
            .collect(Collectors.toSet()),
        sample.findings());
  }

  /** A follower asks the leader, and any other server asks all that it has polled. */
  private void fetch(ClusterState state, Set<ServerId> polled) {
    Optional<Long> digest = Optional.of(log.digest());
    List<CompletableFuture<List<ClusterEvent>>> responses =
        state.map().servers().stream()
            .filter(server -> !server.id().equals(state.answering()))
            .filter(server -> polled.contains(server.id()) || server.id().equals(state.leader()))
            .map(
                server ->
                    parts
                        .rpc()
                        .question(server.address(), MonitoringRpcs.EVENTS, digest, REQUEST_LIMIT))
            .toList();
    for (CompletableFuture<List<ClusterEvent>> response : responses) {
      Throwable failure = Futures.awaitFailure(response);
      if (failure == null) {
        log.merge(response.resultNow());
      } else {
        LOG.debug("no events from a server: {}", Reasons.of(failure));
      }
    }
  }
}
