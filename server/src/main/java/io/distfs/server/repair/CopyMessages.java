package io.distfs.server.repair;

import io.distfs.server.replication.Peers;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockCopy;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.LostCopies;
import io.distfs.shared.transport.BlockRpcs;
import io.distfs.shared.transport.ClusterRpcs;
import io.distfs.shared.transport.Rpc;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.Empty;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What servers tell each other of copies, over the network, also to themselves. Thread-safe. */
public final class CopyMessages implements CopyClient, LeaderClient {
  /** For some sources one after the other, each of which may be slow. */
  private static final Duration COPY_LIMIT = Duration.ofMinutes(2);

  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(10);

  private final Peers peers;
  private final RpcClient rpc;
  private final Supplier<@Nullable ServerId> leader;

  /** By way of these, which stay the caller's. */
  public CopyMessages(Peers peers, RpcClient rpc, Supplier<@Nullable ServerId> leader) {
    this.peers = peers;
    this.rpc = rpc;
    this.leader = leader;
  }

  @Override
  public CompletableFuture<Void> order(ServerId target, BlockCopy copy) {
    return send(target, BlockRpcs.BLOCK_COPY, copy, COPY_LIMIT).thenAccept(_ -> {});
  }

  @Override
  public CompletableFuture<Void> reportBad(LostCopies replicas) {
    return askLeader(BlockRpcs.COPIES_LOST, replicas).thenAccept(_ -> {});
  }

  @Override
  public CompletableFuture<Void> reportStrays(LostCopies replicas) {
    return askLeader(BlockRpcs.STRAY_REPLICAS, replicas).thenAccept(_ -> {});
  }

  /** Completes when the leader has committed it. */
  CompletableFuture<Void> reportMoved(HealingChange.MoveUploads move) {
    return askLeader(BlockRpcs.UPLOADS_MOVED, move).thenAccept(_ -> {});
  }

  @Override
  public CompletableFuture<Long> appliedIndex() {
    return askLeader(ClusterRpcs.CLUSTER, Empty.MESSAGE).thenApply(CopyMessages::ownIndex);
  }

  private static long ownIndex(ClusterState leader) {
    return leader.reports().stream()
        .filter(member -> member.alive() && member.report().server().equals(leader.answering()))
        .findFirst()
        .orElseThrow(() -> new FsException(Errno.EAGAIN, "the leader has just changed"))
        .report()
        .appliedIndex();
  }

  private <Q, R> CompletableFuture<R> askLeader(Rpc<Q, R> type, Q request) {
    ServerId current = leader.get();
    return current == null
        ? CompletableFuture.failedFuture(new FsException(Errno.EAGAIN, "no leader is known"))
        : send(current, type, request, COMMIT_LIMIT);
  }

  private <Q, R> CompletableFuture<R> send(ServerId to, Rpc<Q, R> type, Q request, Duration limit) {
    HostPort address = peers.address(to);
    return address == null
        ? CompletableFuture.failedFuture(
            new FsException(Errno.EHOSTDOWN, "server " + to + " is not in the cluster"))
        : rpc.question(address, type, request, limit);
  }
}
