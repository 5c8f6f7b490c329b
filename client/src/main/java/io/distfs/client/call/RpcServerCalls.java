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
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Recalled;
import io.distfs.shared.message.VectorRead;
import io.distfs.shared.message.VerifyReport;
import io.distfs.shared.message.WithdrawLock;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.AnswerCodec;
import io.distfs.shared.wire.BlockCodec;
import io.distfs.shared.wire.ClusterCodec;
import io.distfs.shared.wire.CommandCodec;
import io.distfs.shared.wire.KeepAliveCodec;
import io.distfs.shared.wire.LeaseCodec;
import io.distfs.shared.wire.LockCodec;
import io.distfs.shared.wire.OutcomeCodec;
import io.distfs.shared.wire.QueryCodec;
import io.distfs.shared.wire.RecallCodec;
import io.distfs.shared.wire.VectorReadCodec;
import io.distfs.shared.wire.VerifyCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** {@link ServerCalls} and {@link LeaseCalls} over the wire protocol. Thread-safe. */
public final class RpcServerCalls implements ServerCalls, LeaseCalls {
  private static final ByteBuffer NO_FIELDS = ByteBuffer.allocate(0).asReadOnlyBuffer();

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
    return command(to, MessageKind.MUTATE, command, deadline, OutcomeCodec::decode);
  }

  @Override
  public CompletableFuture<Answer> query(HostPort to, Query query, Duration deadline) {
    return control(to, MessageKind.QUERY, QueryCodec.encode(query), deadline, AnswerCodec::decode);
  }

  @Override
  public CompletableFuture<KeepAlive.Reply> keepAlive(
      HostPort to, KeepAlive message, Duration deadline) {
    return control(
        to,
        MessageKind.KEEP_ALIVE,
        KeepAliveCodec.encode(message),
        deadline,
        KeepAliveCodec::decodeReply);
  }

  @Override
  public CompletableFuture<LeasedQuery.Reply> query(
      HostPort to, LeasedQuery message, Duration deadline) {
    return control(
        to,
        MessageKind.LEASED_QUERY,
        LeaseCodec.encodeQuery(message),
        deadline,
        LeaseCodec::decodeAnswer);
  }

  @Override
  public CompletableFuture<LeasedOutcome> mutateLeased(
      HostPort to, Command command, Duration deadline) {
    return command(to, MessageKind.LEASED_MUTATE, command, deadline, LeaseCodec::decodeOutcome);
  }

  @Override
  public CompletableFuture<LeasedKeepAlive.Reply> keepAlive(
      HostPort to, LeasedKeepAlive message, Duration deadline) {
    return control(
        to,
        MessageKind.LEASED_KEEP_ALIVE,
        LeaseCodec.encodeKeepAlive(message),
        deadline,
        LeaseCodec::decodeKept);
  }

  @Override
  public CompletableFuture<AwaitRecall.Reply> awaitRecall(
      HostPort to, AwaitRecall message, Duration deadline) {
    return control(
        to,
        MessageKind.AWAIT_RECALL,
        RecallCodec.encodeAwait(message),
        deadline,
        RecallCodec::decodeRecalls);
  }

  @Override
  public CompletableFuture<Void> giveBack(HostPort to, Recalled message, Duration deadline) {
    var done = RpcClient.Outgoing.of(RecallCodec.encodeDone(message));
    return rpc.post(to, Lane.CONTROL, MessageKind.RECALLED, done, deadline);
  }

  @Override
  public CompletableFuture<Void> awaitLease(HostPort to, AwaitLease message, Duration deadline) {
    return told(to, MessageKind.AWAIT_LEASE, RecallCodec.encodeWish(message), deadline);
  }

  @Override
  public CompletableFuture<AwaitLock.Verdict> awaitLock(
      HostPort to, AwaitLock message, Duration deadline) {
    return control(
        to,
        MessageKind.AWAIT_LOCK,
        LockCodec.encodeAwait(message),
        deadline,
        LockCodec::decodeVerdict);
  }

  @Override
  public CompletableFuture<Void> withdrawLock(
      HostPort to, WithdrawLock message, Duration deadline) {
    return told(to, MessageKind.WITHDRAW_LOCK, LockCodec.encodeWithdraw(message), deadline);
  }

  @Override
  public CompletableFuture<ClusterState> cluster(HostPort to, Duration deadline) {
    return control(
        to,
        MessageKind.CLUSTER,
        ClusterCodec.encodeQuestion(),
        deadline,
        reply -> heard.apply(ClusterCodec.decodeState(reply)));
  }

  @Override
  public CompletableFuture<VerifyReport> verify(HostPort to, Duration deadline) {
    return control(to, MessageKind.VERIFY, NO_FIELDS.duplicate(), deadline, VerifyCodec::decode);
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
        decoded(call, BlockCodec::decodePieceReply),
        reply -> reply.failed().isEmpty());
  }

  @Override
  public CompletableFuture<List<BlockPiece.Reply>> sendBatch(
      HostPort to, BlockBatch batch, Payload data, Duration deadline) {
    var message = new RpcClient.Outgoing(BlockCodec.encodeBatch(batch), data);
    var call = rpc.call(to, Lane.BULK, MessageKind.BLOCK_BATCH, message, deadline);
    return uplink.measure(
        batch.bytes(),
        decoded(call, bytes -> BlockCodec.decodeBatchReply(bytes, batch.blocks().size())),
        replies -> replies.stream().allMatch(reply -> reply.failed().isEmpty()));
  }

  @Override
  public boolean sendsBatches() {
    return true;
  }

  @Override
  public CompletableFuture<BlockBytes> readBlock(HostPort to, BlockRead read, Duration deadline) {
    return withPayload(
        rpc.call(
            to,
            Lane.BULK,
            MessageKind.BLOCK_READ,
            RpcClient.Outgoing.of(BlockCodec.encodeRead(read)),
            deadline),
        reply -> new BlockBytes(BlockCodec.decodeReadReply(reply.header()), reply.payload()));
  }

  @Override
  public CompletableFuture<VectorBytes> readVector(
      HostPort to, VectorRead read, Duration deadline) {
    return withPayload(
        rpc.call(
            to,
            Lane.BULK,
            MessageKind.BLOCK_READV,
            RpcClient.Outgoing.of(VectorReadCodec.encode(read)),
            deadline),
        reply -> new VectorBytes(VectorReadCodec.decodeReply(reply.header()), reply.payload()));
  }

  private static <T> CompletableFuture<T> withPayload(
      CompletableFuture<Reply> call, Function<Reply, T> decode) {
    return call.thenApply(
        reply -> {
          try {
            return decode.apply(reply);
          } catch (FsException e) {
            reply.payload().close();
            throw e;
          }
        });
  }

  @Override
  public CompletableFuture<BlockLocate.Reply> locateBlocks(
      HostPort to, BlockLocate message, Duration deadline) {
    RpcClient.Outgoing outgoing = RpcClient.Outgoing.of(BlockCodec.encodeLocate(message));
    return decoded(
        rpc.call(to, Lane.BULK, MessageKind.BLOCK_LOCATE, outgoing, deadline),
        BlockCodec::decodeLocateReply);
  }

  @Override
  public CompletableFuture<Void> abandonBlock(
      HostPort to, BlockAbandon message, Duration deadline) {
    RpcClient.Outgoing outgoing = RpcClient.Outgoing.of(BlockCodec.encodeAbandon(message));
    return rpc.call(to, Lane.BULK, MessageKind.BLOCK_ABANDON, outgoing, deadline)
        .thenAccept(reply -> reply.payload().close());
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
    return new RpcClient.Outgoing(BlockCodec.encodePiece(piece), data);
  }

  /** The reply has no fields. */
  private CompletableFuture<Void> told(
      HostPort to, MessageKind kind, ByteBuffer header, Duration deadline) {
    return rpc.call(to, Lane.CONTROL, kind, RpcClient.Outgoing.of(header), deadline)
        .thenAccept(reply -> reply.payload().close());
  }

  private <T> CompletableFuture<T> command(
      HostPort to,
      MessageKind kind,
      Command command,
      Duration deadline,
      Function<ByteBuffer, T> decode) {
    ByteBuffer header = CommandCodec.encode(command);
    return uplink.measure(
        header.remaining(), control(to, kind, header, deadline, decode), _ -> true);
  }

  private <T> CompletableFuture<T> control(
      HostPort to,
      MessageKind kind,
      ByteBuffer header,
      Duration deadline,
      Function<ByteBuffer, T> decode) {
    Lane lane =
        switch (kind) {
          case KEEP_ALIVE, LEASED_KEEP_ALIVE, CLUSTER -> Lane.CONTROL_EXPRESS;
          default -> Lane.CONTROL;
        };
    return decoded(rpc.call(to, lane, kind, RpcClient.Outgoing.of(header), deadline), decode);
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
