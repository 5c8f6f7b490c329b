package io.distfs.client.call;

import io.distfs.client.uplink.Uplink;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.AwaitLease;
import io.distfs.shared.message.AwaitLock;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.BlockAbandon;
import io.distfs.shared.message.BlockBatch;
import io.distfs.shared.message.BlockLocate;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.KeepAlive;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.LeasedOutcome;
import io.distfs.shared.message.LeasedQuery;
import io.distfs.shared.message.LeasesEvicted;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Recalled;
import io.distfs.shared.message.VectorRead;
import io.distfs.shared.message.WithdrawLock;
import io.distfs.shared.transport.BlockRpcs;
import io.distfs.shared.transport.ClusterRpcs;
import io.distfs.shared.transport.Flow;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.MetadataRpcs;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.transport.Rpc;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.BlockCodec;
import io.distfs.shared.wire.Empty;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** {@link ServerCalls} over the wire protocol. Thread-safe. */
public final class RpcServerCalls implements ServerCalls {
  private final RpcClient rpc;
  private final Uplink uplink;
  private final UnaryOperator<ClusterState> heard;

  /** Takes over the client; for servers on this machine. */
  public RpcServerCalls(RpcClient rpc) {
    this(rpc, UnaryOperator.identity());
  }

  /**
   * Takes over the client.
   *
   * @param heard gets what a server says of its cluster, and passes it on
   */
  public RpcServerCalls(RpcClient rpc, UnaryOperator<ClusterState> heard) {
    this.rpc = rpc;
    this.uplink = new Uplink(rpc.link());
    this.heard = heard;
  }

  @Override
  public CompletableFuture<Outcome> mutate(HostPort to, Command command, Duration deadline) {
    return command(to, MetadataRpcs.MUTATE, command, deadline);
  }

  @Override
  public CompletableFuture<Answer> query(HostPort to, Query query, Duration deadline) {
    return rpc.question(to, MetadataRpcs.QUERY, query, deadline);
  }

  @Override
  public CompletableFuture<KeepAlive.Reply> keepAlive(
      HostPort to, KeepAlive message, Duration deadline) {
    return rpc.call(to, Lane.CONTROL_EXPRESS, MetadataRpcs.KEEP_ALIVE, message, deadline);
  }

  @Override
  public CompletableFuture<LeasedQuery.Reply> query(
      HostPort to, LeasedQuery message, Duration deadline) {
    return rpc.question(to, MetadataRpcs.LEASED_QUERY, message, deadline);
  }

  @Override
  public CompletableFuture<LeasedOutcome> mutateLeased(
      HostPort to, Command command, Duration deadline) {
    return command(to, MetadataRpcs.LEASED_MUTATE, command, deadline);
  }

  @Override
  public CompletableFuture<LeasedKeepAlive.Reply> keepAlive(
      HostPort to, LeasedKeepAlive message, Duration deadline) {
    return rpc.call(to, Lane.CONTROL_EXPRESS, MetadataRpcs.LEASED_KEEP_ALIVE, message, deadline);
  }

  @Override
  public CompletableFuture<AwaitRecall.Reply> awaitRecall(
      HostPort to, AwaitRecall message, Duration deadline) {
    return rpc.question(to, MetadataRpcs.AWAIT_RECALL, message, deadline);
  }

  @Override
  public CompletableFuture<Void> giveBack(HostPort to, Recalled message, Duration deadline) {
    var done = RpcClient.Outgoing.of(MetadataRpcs.RECALLED.encodeRequest(message));
    return rpc.post(to, Lane.CONTROL, MetadataRpcs.RECALLED.kind(), done, deadline);
  }

  @Override
  public CompletableFuture<Void> reportEvicted(
      HostPort to, LeasesEvicted message, Duration deadline) {
    return rpc.question(to, MetadataRpcs.LEASES_EVICTED, message, deadline).thenAccept(_ -> {});
  }

  @Override
  public CompletableFuture<Void> recallReaders(HostPort to, AwaitLease message, Duration deadline) {
    return rpc.question(to, MetadataRpcs.RECALL_READERS, message, deadline).thenAccept(_ -> {});
  }

  @Override
  public CompletableFuture<Void> awaitLease(HostPort to, AwaitLease message, Duration deadline) {
    return rpc.question(to, MetadataRpcs.AWAIT_LEASE, message, deadline).thenAccept(_ -> {});
  }

  @Override
  public CompletableFuture<AwaitLock.Verdict> awaitLock(
      HostPort to, AwaitLock message, Duration deadline) {
    return rpc.question(to, MetadataRpcs.AWAIT_LOCK, message, deadline);
  }

  @Override
  public CompletableFuture<Void> withdrawLock(
      HostPort to, WithdrawLock message, Duration deadline) {
    return rpc.question(to, MetadataRpcs.WITHDRAW_LOCK, message, deadline).thenAccept(_ -> {});
  }

  @Override
  public CompletableFuture<ClusterState> cluster(HostPort to, Duration deadline) {
    return rpc.call(to, Lane.CONTROL_EXPRESS, ClusterRpcs.CLUSTER, Empty.MESSAGE, deadline)
        .thenApply(heard);
  }

  @Override
  public CompletableFuture<Void> sendPiece(
      HostPort to, BlockPiece piece, Payload data, Duration deadline) {
    return rpc.post(to, Lane.BULK, MessageKind.BLOCK_PIECE, outgoing(piece, data), deadline);
  }

  @Override
  public CompletableFuture<BlockPiece.Reply> sendLastPiece(
      HostPort to, BlockPiece piece, Payload data, Duration deadline) {
    var call = rpc.call(to, Lane.BULK, MessageKind.BLOCK_PIECE, outgoing(piece, data), deadline);
    return uplink.measure(
        piece.length(),
        decoded(call, BlockCodec.PIECE_REPLY::decode),
        reply -> reply.failed().isEmpty());
  }

  @Override
  public CompletableFuture<List<BlockPiece.Reply>> sendBatch(
      HostPort to, BlockBatch batch, Payload data, Duration deadline) {
    var message = new RpcClient.Outgoing(BlockCodec.BATCH.encode(batch), data);
    var call = rpc.call(to, Lane.BULK, MessageKind.BLOCK_BATCH, message, deadline);
    return uplink.measure(
        batch.bytes(),
        decoded(call, bytes -> BlockCodec.decodeBatchReply(bytes, batch.blocks().size())),
        replies -> replies.stream().allMatch(reply -> reply.failed().isEmpty()));
  }

  @Override
  public CompletableFuture<BlockBytes> readBlock(HostPort to, BlockRead read, Duration deadline) {
    return withPayload(to, BlockRpcs.BLOCK_READ, read, deadline, BlockBytes::new);
  }

  @Override
  public CompletableFuture<VectorBytes> readVector(
      HostPort to, VectorRead read, Duration deadline) {
    return withPayload(to, BlockRpcs.BLOCK_READV, read, deadline, VectorBytes::new);
  }

  private <Q, R, T> CompletableFuture<T> withPayload(
      HostPort to, Rpc<Q, R> type, Q request, Duration deadline, BiFunction<R, Payload, T> result) {
    var message = RpcClient.Outgoing.of(type.encodeRequest(request));
    var call = rpc.call(to, Lane.BULK, type.kind(), message, deadline);
    return call.thenApply(
        reply -> {
          try {
            return result.apply(type.decodeResponse(reply.header()), reply.payload());
          } catch (FsException e) {
            reply.payload().close();
            throw e;
          }
        });
  }

  @Override
  public CompletableFuture<BlockLocate.Reply> locateBlocks(
      HostPort to, BlockLocate message, Duration deadline) {
    return rpc.call(to, Lane.BULK, BlockRpcs.BLOCK_LOCATE, message, deadline);
  }

  @Override
  public CompletableFuture<Void> abandonBlock(
      HostPort to, BlockAbandon message, Duration deadline) {
    return rpc.call(to, Lane.BULK, BlockRpcs.BLOCK_ABANDON, message, deadline).thenAccept(_ -> {});
  }

  @Override
  public boolean acceptsConnections(HostPort server) {
    return rpc.link().accepts(server);
  }

  @Override
  public boolean isConnecting(HostPort server) {
    return rpc.link().isConnecting(server);
  }

  @Override
  public void resetBackoff() {
    rpc.resetBackoff();
  }

  @Override
  public Uplink uplink() {
    return uplink;
  }

  @Override
  public void close() {
    rpc.close();
  }

  private static RpcClient.Outgoing outgoing(BlockPiece piece, Payload data) {
    return new RpcClient.Outgoing(
        BlockCodec.PIECE.encode(piece), data, new Flow(piece.block().value(), 0));
  }

  private <R> CompletableFuture<R> command(
      HostPort to, Rpc<Command, R> type, Command command, Duration deadline) {
    ByteBuffer header = type.encodeRequest(command);
    int bytes = header.remaining();
    var call = rpc.call(to, Lane.CONTROL, type.kind(), RpcClient.Outgoing.of(header), deadline);
    return uplink.measure(bytes, decoded(call, type::decodeResponse), _ -> true);
  }

  private static <T> CompletableFuture<T> decoded(
      CompletableFuture<Reply> call, Function<ByteBuffer, T> decode) {
    return call.thenApply(
        reply -> {
          try (Payload _ = reply.payload()) {
            return decode.apply(reply.header());
          }
        });
  }
}
