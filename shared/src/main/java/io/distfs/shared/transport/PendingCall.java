package io.distfs.shared.transport;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * A message on its way through a {@link ClientConnection}; a post is one that ends when written.
 * Confined to the connection's event loop once submitted.
 */
final class PendingCall {
  private final MessageKind kind;
  private final RpcClient.Outgoing message;
  private final boolean oneWay;
  private final int bytes;
  private volatile boolean isCancelled;
  private final CompletableFuture<Reply> future = new CallFuture<>(() -> isCancelled = true);
  private @Nullable Future<?> timeout;
  private @Nullable RpcMetrics metrics;
  private boolean ended;
  private long id = -1;
  private final boolean express;
  private final long submittedNanos = System.nanoTime();
  private long progressNanos = submittedNanos;

  /**
   * The newest request whose response can be queued before this one's. Without this bound, steady
   * traffic would keep an unanswered call alive for ever.
   */
  private long lastIdAhead = Long.MAX_VALUE;

  PendingCall(MessageKind kind, RpcClient.Outgoing message, Lane lane, boolean oneWay) {
    this.express = lane != lane.base();
    this.kind = kind;
    this.message = message;
    this.oneWay = oneWay;
    this.bytes = FrameEncoder.bytes(message.header(), message.payload());
  }

  MessageKind kind() {
    return kind;
  }

  RpcClient.Outgoing message() {
    return message;
  }

  boolean isOneWay() {
    return oneWay;
  }

  /** Bytes on the wire. */
  int bytes() {
    return bytes;
  }

  CompletableFuture<Reply> future() {
    return future;
  }

  /** Whether the caller has cancelled the future, or one that it has derived. */
  boolean isCancelled() {
    return isCancelled;
  }

  /** Whether the server may drop it unfinished. */
  boolean isQuery() {
    return kind == MessageKind.QUERY || kind == MessageKind.LEASED_QUERY;
  }

  void expireBy(Future<?> armed) {
    timeout = armed;
  }

  void numbered(long requestId) {
    id = requestId;
  }

  /** The request id; -1 until the connection has accepted the call. */
  long id() {
    return id;
  }

  long ageNanos() {
    return System.nanoTime() - submittedNanos;
  }

  /** The request has advanced on its way to the server, or on the server. */
  void advanced(long nowNanos) {
    progressNanos = nowNanos;
    lastIdAhead = Long.MAX_VALUE;
  }

  /** Bytes of some response on the same connection have arrived. */
  void responseAdvanced(long requestId, long nowNanos) {
    if (requestId <= lastIdAhead) {
      progressNanos = nowNanos;
    }
  }

  /**
   * Called when the timer fires; returns the nanoseconds that progress has added, if any.
   *
   * @param lastId the newest request of the connection
   */
  long extension(Duration deadline, long lastId) {
    lastIdAhead = Math.min(lastIdAhead, lastId);
    return express ? 0 : deadline.toNanos() - (System.nanoTime() - progressNanos);
  }

  /** What a post ends with. */
  static Reply written() {
    return new Reply(ByteBuffer.allocate(0), Payload.empty());
  }

  /** Ends it once; later ends are ignored and return false. */
  boolean end() {
    if (ended) {
      return false;
    }
    ended = true;
    Future<?> armed = timeout;
    if (armed != null) {
      armed.cancel(false);
    }
    return true;
  }

  /** Ends a call that was never admitted. */
  void refuse(RuntimeException cause) {
    message.payload().close();
    fail(cause);
  }

  void measureWith(@Nullable RpcMetrics chosen) {
    metrics = chosen;
  }

  void succeed(Reply reply) {
    if (metrics != null) {
      metrics.ended(this, reply, null);
    }
    future.complete(reply);
  }

  void fail(RuntimeException cause) {
    if (metrics != null) {
      metrics.ended(this, null, cause);
    }
    future.completeExceptionally(cause);
  }
}
