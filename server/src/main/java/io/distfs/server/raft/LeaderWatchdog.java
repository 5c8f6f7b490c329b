package io.distfs.server.raft;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.ClusterCodec;
import io.distfs.shared.wire.Empty;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a leader step down that keeps its followers with heartbeats but cannot replicate. For one
 * thread.
 *
 * <p>Watching commits is not enough: a switch port that drops jumbo frames also drops the clients'
 * large requests, so nothing is ever proposed. The leader therefore sends large probes itself.
 */
public final class LeaderWatchdog implements Runnable {
  /** How often to run it. */
  public static final Duration PERIOD = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(LeaderWatchdog.class);

  /** Fills one jumbo frame of up to 9,216 bytes. */
  private static final int PROBE_BYTES = 9_216;

  private static final Duration PROBE_LIMIT = Duration.ofSeconds(4);

  private final RaftMember raft;
  private final RpcClient rpc;
  private final Supplier<Map<ServerId, HostPort>> followers;
  private final StallDetector detector = new StallDetector();
  private final Map<ServerId, Probe> probes = new HashMap<>();

  /**
   * @param rpc a client for the probes alone: a dropped one blocks all that follows on its
   *     connection
   * @param followers the other servers that report to this one
   */
  public LeaderWatchdog(
      RaftMember raft, RpcClient rpc, Supplier<Map<ServerId, HostPort>> followers) {
    this.raft = raft;
    this.rpc = rpc;
    this.followers = followers;
  }

  @Override
  public void run() {
    Set<ServerId> voters = votersIfLeading();
    Map<ServerId, HostPort> responding = new TreeMap<>(followers.get());
    responding.keySet().retainAll(voters);
    probes.keySet().retainAll(responding.keySet());
    if (responding.isEmpty()) {
      detector.reset();
      return;
    }
    responding.forEach(
        (server, address) ->
            probes.computeIfAbsent(server, _ -> new Probe()).advance(server, address));
    int reached = (int) probes.values().stream().filter(probe -> probe.failedChecks == 0).count();
    long committed = raft.committedIndex();
    StallDetector.Stall stall =
        detector.check(
            new StallDetector.Sample(
                committed, raft.logEnd(), voters.size(), responding.size(), reached));
    if (stall != null) {
      LOG.warn(
          "stepping down as leader: {}",
          switch (stall) {
            case NO_COMMITS ->
                "no entry after "
                    + committed
                    + " commits although the followers respond. Check the network and their disks";
            case NO_LARGE_FRAMES ->
                "heartbeats reach a quorum but large frames do not. Check the MTU of this machine and its switch port";
          });
      raft.stepDown();
    }
  }

  private Set<ServerId> votersIfLeading() {
    try {
      return raft.isLeader() ? raft.voters() : Set.of();
    } catch (NotLeaderException _) {
      return Set.of();
    }
  }

  /** The probes to one follower, one at a time. */
  private final class Probe {
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private int failedChecks;

    void advance(ServerId server, HostPort address) {
      failedChecks = last.state() == Future.State.SUCCESS ? 0 : failedChecks + 1;
      if (failedChecks == StallDetector.CHECKS_MAX) {
        LOG.warn(
            "server {} at {} responds, but not to frames of {} bytes: check the MTU along the path",
            server,
            address,
            PROBE_BYTES);
      }
      if (last.isDone()) {
        // Servers of every version discard the payload of this request.
        RpcClient.Outgoing padded =
            new RpcClient.Outgoing(
                ClusterCodec.REQUEST.encode(Empty.MESSAGE),
                Payload.of(ByteBuffer.allocate(PROBE_BYTES)));
        last =
            rpc.call(address, Lane.CONTROL, MessageKind.CLUSTER, padded, PROBE_LIMIT)
                .thenAccept(reply -> reply.payload().close());
      }
    }
  }
}
