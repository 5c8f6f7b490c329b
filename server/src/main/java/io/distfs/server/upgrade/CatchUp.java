package io.distfs.server.upgrade;

import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.raft.RaftEngine;
import io.distfs.server.rebuild.OfferRequest;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.FeatureLevel;
import io.distfs.shared.message.Introduction;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.route.Routes;
import io.distfs.shared.transport.ClusterRpcs;
import io.distfs.shared.transport.Greeting;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.PeerRpc;
import io.distfs.shared.transport.ProtocolVersion;
import io.distfs.shared.transport.RequestHandler;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a cluster that an old release stored to the lowest feature level that this one serves, so
 * that no service or task has to know a lower one. Thread-safe.
 *
 * <pre>
 *              the state reaches LEVEL: the leader has committed the raise
 *  catching up ──────────────────────────────────────────────────────────► done
 *              a peer is at LEVEL already: this server is merely behind
 * </pre>
 *
 * <p>Until it is done, a server serves no client, runs only the tasks that lead to a quorum, and
 * refuses servers of earlier releases. So every quorum consists of servers that can apply the
 * raise. The level cannot be raised offline: after a crash the servers have different logs, and
 * would apply one entry by different rules.
 */
public final class CatchUp implements PeerRpc.Company {
  private static final int LEVEL = FeatureLevel.LOWEST_SERVED;

  private static final Logger LOG = LoggerFactory.getLogger(CatchUp.class);

  /**
   * A peer that rebuilds its metadata needs these, and {@code recover} must see that this one runs.
   */
  private static final Set<MessageKind> ALWAYS_SERVED =
      Set.of(ClusterRpcs.CLUSTER.kind(), OfferRequest.RPC.kind(), MessageKind.RAFT);

  private final IntSupplier stateLevel;
  private final Set<ServerId> oldPeers = new ConcurrentSkipListSet<>();
  private final Map<MessageKind, RequestHandler> refusals = Routes.unavailable(this::explain);
  private volatile boolean hasCurrentPeer;

  /** Confined to the caller of {@link #raiseIfLeading}. */
  private CompletableFuture<?> raise = CompletableFuture.completedFuture(null);

  /** For a server whose state has that feature level. */
  public CatchUp(IntSupplier stateLevel) {
    this.stateLevel = stateLevel;
  }

  /**
   * Whether the cluster has committed {@link #LEVEL}. A follower's state may still be below it; a
   * leader's is not, because it has applied all committed entries.
   */
  public boolean isDone() {
    return hasCurrentPeer || stateLevel.getAsInt() >= LEVEL;
  }

  /** Learns from each server that this one connects to, before any request is sent to it. */
  @Override
  public @Nullable String refusal(Greeting peer) {
    Introduction introduction = peer.introduction();
    if (introduction != null
        && introduction.log() == Introduction.Log.BEGUN
        && introduction.level() >= LEVEL) {
      hasCurrentPeer = true;
    }
    ServerId server = peer.identity().server();
    if (isDone() || server == null) {
      return null;
    }
    if (peer.protocolVersion() >= ProtocolVersion.HIGHEST) {
      oldPeers.remove(server);
      return null;
    }
    if (oldPeers.add(server)) {
      LOG.warn("{}", explain());
    }
    return "it runs an earlier version, at a feature level below " + LEVEL;
  }

  /** What a peer that connects has to offer. Clients get through, to be told why they wait. */
  public int protocolVersionFor(Identity peer) {
    return peer.role() == Identity.Role.SERVER && !isDone()
        ? ProtocolVersion.HIGHEST
        : ProtocolVersion.LOWEST;
  }

  /** A {@link Routes.Filter} that refuses the requests of clients until this is done. */
  public RequestHandler gate(MessageKind kind, RequestHandler handler) {
    RequestHandler refusal =
        ALWAYS_SERVED.contains(kind) ? handler : refusals.getOrDefault(kind, handler);
    return (request, responder) ->
        (isDone() || request.fromServer() ? handler : refusal).handle(request, responder);
  }

  /**
   * One round, a few times a second. A raise that fails is repeated, here or by the next leader.
   */
  public void raiseIfLeading(RaftEngine raft, SystemCommands commands) {
    if (isDone() || !raft.isLeader() || !raise.isDone()) {
      return;
    }
    LOG.info("raising the feature level from {} to {}", stateLevel.getAsInt(), LEVEL);
    raise =
        commands
            .propose(new Mutation.RaiseLevel(LEVEL))
            .whenComplete(
                (_, error) -> {
                  if (error != null) {
                    LOG.info("feature level {} is not yet enabled: {}", LEVEL, error.toString());
                  }
                });
  }

  /** Why this server serves no client. */
  public String explain() {
    String waiting =
        "this server is at feature level %d, and serves once a majority of the servers runs 0.5.0 or newer and has raised it to %d"
            .formatted(stateLevel.getAsInt(), LEVEL);
    String old = oldPeers.stream().map(id -> "server " + id).collect(Collectors.joining(", "));
    return old.isEmpty()
        ? waiting
        : waiting
            + ". An earlier version runs on "
            + old
            + ". Either unmount all clients and upgrade those servers too, or install 0.4.0 on"
            + " every server and run 'distfs upgrade --now' first";
  }
}
