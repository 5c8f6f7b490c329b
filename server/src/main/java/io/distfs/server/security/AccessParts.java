package io.distfs.server.security;

import io.distfs.server.metadata.MetadataState;
import io.distfs.server.metadata.SystemCommands;
import io.distfs.server.raft.RaftEngine;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.AccessChange;
import io.distfs.shared.message.EnrolReply;
import io.distfs.shared.message.MemberChange;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.PeerRpc;
import io.distfs.shared.transport.Rpc;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the services of this package work with; all of it stays the caller's. Thread-safe.
 *
 * @param clock by which tokens end, where this server leads
 */
public record AccessParts(
    RaftEngine raft,
    MetadataState state,
    SystemCommands commands,
    KnownKeys keys,
    Whereabouts whereabouts,
    PeerRpc rpc,
    Supplier<Timestamp> clock) {
  /** The leader may have to connect back first, and who asks is cut off after ten. */
  private static final Duration PASSING_ON_MAX = Duration.ofSeconds(8);

  /**
   * Proposes a change, where this server leads.
   *
   * @return what became of it, as of {@link SystemCommands#propose}
   */
  CompletableFuture<Outcome> propose(AccessChange change) {
    return commands.propose(new Mutation.Access(change));
  }

  /** As {@link #propose(AccessChange)}. */
  CompletableFuture<Outcome> propose(MemberChange change) {

    return commands.propose(new Mutation.Members(change));
  }

  /** What a machine is told whose key has come in. */
  EnrolReply welcome() {
    return new EnrolReply(state.clusterMap().cluster(), whereabouts.keyed());
  }

  /** Where the leader is, if it is known, and another server. */
  @Nullable KnownPlace leaderElsewhere() {
    ServerId leader = raft.isLeader() ? null : raft.leader();
    HostPort address = leader == null ? null : whereabouts.address(leader);
    return leader == null || address == null ? null : new KnownPlace(leader, address);
  }

  /** A server, and where this one reaches it. */
  record KnownPlace(ServerId server, HostPort address) {}

  /**
   * Asks the leader in the name of somebody who cannot.
   *
   * @return the header of its reply, or exceptionally an FsException
   */
  <Q> CompletableFuture<ByteBuffer> passOn(Rpc<Q, ?> type, Q request) {
    return passOn(leaderElsewhere(), type.kind(), type.encodeRequest(request));
  }

  /** As {@link #passOn(Rpc, Object)}, to whom somebody has found to lead, if anybody. */
  CompletableFuture<ByteBuffer> passOn(
      @Nullable KnownPlace leader, MessageKind kind, ByteBuffer header) {
    if (leader == null) {
      return CompletableFuture.failedFuture(noLeader());
    }
    return rpc.question(leader.address(), kind, header, PASSING_ON_MAX)
        .exceptionally(
            error -> {
              throw Futures.cause(error) instanceof NotLeaderException
                  ? noLeader()
                  : Futures.unchecked(error);
            });
  }

  private static FsException noLeader() {
    return new FsException(Errno.EAGAIN, "the cluster has no leader now; try again");
  }
}
