package io.distfs.server.replication;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Responder;
import io.distfs.shared.wire.BlockCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A block that is being received: copied here and forwarded at the same time. Pieces come from one
 * event loop, in order.
 *
 * <pre>
 *  piece ──┬─► local:      verify, copy ─► (last) force ──┐
 *          └─► downstream: forward      ─► (last) reply ──┴─► Reply(forced, failed)
 * </pre>
 *
 * The reply names a server as having the block only after that server has forced it.
 */
final class IncomingBlock {
  /** What the last server of a chain adds its own result to. */
  static final BlockPiece.Reply END_OF_CHAIN = new BlockPiece.Reply(List.of(), List.of());

  private final ServerId self;
  private final LocalWrite local;
  private final @Nullable ServerId next;
  private final @Nullable Downstream downstream;
  private int position;
  private volatile long touchedNanos;
  private volatile boolean complete;

  /** With no next server this is the end of the chain. */
  IncomingBlock(
      ServerId self,
      LocalWrite local,
      @Nullable ServerId next,
      @Nullable Downstream downstream,
      long nowNanos) {
    this.self = self;
    this.local = local;
    this.next = next;
    this.downstream = downstream;
    this.touchedNanos = nowNanos;
  }

  /** Whether this piece is the one that follows. */
  boolean expects(BlockPiece piece) {
    return !complete && piece.offset() == position;
  }

  /** Takes a piece that is not the last; takes over the payload. */
  void add(BlockPiece piece, Payload payload, long nowNanos) {
    take(piece, payload, nowNanos, false);
  }

  /**
   * Takes the last piece and answers when all is known; takes over the payload.
   *
   * @return completes when it has been answered
   */
  CompletableFuture<Void> addLast(
      BlockPiece piece, Payload payload, Responder responder, long nowNanos) {
    CompletableFuture<BlockPiece.Reply> behind =
        downstream == null ? CompletableFuture.completedFuture(END_OF_CHAIN) : downstream.reply();
    CompletableFuture<BlockPiece.Reply> result = finish(piece, payload, behind, nowNanos);
    responder.reportProgressWhile(() -> !behind.isDone());
    return result.thenAccept(
        reply -> responder.reply(BlockCodec.PIECE_REPLY.encode(reply), Payload.empty()));
  }

  /** Takes the last piece, and joins this server's result with that of the rest of the chain. */
  CompletableFuture<BlockPiece.Reply> finish(
      BlockPiece piece,
      Payload payload,
      CompletableFuture<BlockPiece.Reply> behind,
      long nowNanos) {
    complete = true;
    take(piece, payload, nowNanos, true);
    return local
        .doneWithin(Downstream.FORCE_MILLIS_MAX)
        .handle((block, error) -> error == null ? null : cause(error))
        .thenCombine(
            behind.handle((reply, error) -> error == null ? reply : cause(error)), this::outcome);
  }

  /** See {@link LocalWrite#shareFsync}. */
  static void shareFsync(List<IncomingBlock> batch) {
    LocalWrite.shareFsync(batch.stream().map(block -> block.local).toList());
  }

  private void take(BlockPiece piece, Payload payload, long nowNanos, boolean last) {
    touchedNanos = nowNanos;
    position += payload.bytes();
    if (downstream != null) {
      downstream.forward(piece, payload, last);
    }
    local.add(piece, payload, last);
  }

  /** Whether nothing came for so long that its sender must be gone. */
  boolean isIdle(long nowNanos, long nanosMax) {
    return !complete && nowNanos - touchedNanos > nanosMax;
  }

  /** Gives the half-written block up. */
  void giveUp(FsException why) {
    local.giveUp(why);
    if (downstream != null) {
      downstream.giveUp();
    }
  }

  /**
   * Who has the block, and who has not and why.
   *
   * @param here null, or why this server did not force
   * @param there the reply of the next server, or why there is none
   */
  private BlockPiece.Reply outcome(@Nullable Throwable here, Object there) {
    List<ServerId> forced = new ArrayList<>();
    List<BlockPiece.Failure> failed = new ArrayList<>();
    if (here == null) {
      forced.add(self);
    } else {
      failed.add(new BlockPiece.Failure(self, errno(here)));
    }
    if (there instanceof BlockPiece.Reply reply) {
      forced.addAll(reply.forced());
      failed.addAll(reply.failed());
    } else if (next != null) {
      failed.add(new BlockPiece.Failure(next, errno(there)));
    }
    return new BlockPiece.Reply(forced, failed);
  }

  private static Errno errno(Object error) {
    return error instanceof FsException failure ? failure.errno() : Errno.EIO;
  }

  private static Throwable cause(Throwable error) {
    Throwable cause = Futures.cause(error);
    return cause instanceof TimeoutException
        ? new FsException(Errno.ETIMEDOUT, "the block was not fsynced in time", cause)
        : cause;
  }
}
