package io.distfs.shared.transport;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Futures;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Sends requests to servers, connecting as needed. Thread-safe. */
public interface RpcClient extends AutoCloseable {
  /**
   * Sends a request; takes over the payload (closed in every case). Never blocks.
   *
   * @param message header (little-endian fields, position to limit; must not change until
   *     completion) and payload
   * @param deadline how long the call may go without progress. Progress is the transfer of its
   *     request or response or of those queued before them, and what the server reports by {@link
   *     Responder#reportProgressWhile}
   * @return the reply; or completed exceptionally with {@link FsException} (the server's errno;
   *     ETIMEDOUT past the deadline; EHOSTDOWN if not connected or the connection broke, so that it
   *     is unknown whether the request was carried out) or {@link NotLeaderException}. Cancelling
   *     it, or a future derived from it, stops a query that the server reports progress of
   */
  CompletableFuture<Reply> call(
      HostPort to, Lane lane, MessageKind kind, Outgoing message, Duration deadline);

  /** The same for a request and a response without payload. A malformed response gives EBADMSG. */
  default <Q, R> CompletableFuture<R> call(
      HostPort to, Lane lane, Rpc<Q, R> rpc, Q request, Duration deadline) {
    return call(to, lane, rpc.kind(), Outgoing.of(rpc.encodeRequest(request)), deadline)
        .thenApply(
            reply -> {
              reply.payload().close();
              return rpc.decodeResponse(reply.header());
            });
  }

  /**
   * Sends a request that has no reply, in order with other messages of the lane; takes over the
   * payload.
   *
   * @return completes when the bytes have been handed to the operating system, exceptionally as
   *     {@link #call}
   */
  CompletableFuture<Void> post(
      HostPort to, Lane lane, MessageKind kind, Outgoing message, Duration deadline);

  /**
   * Asks one thing that is answered without bulk bytes.
   *
   * @return the header of the reply, or exceptionally as {@link #call}
   */
  default CompletableFuture<ByteBuffer> question(
      HostPort to, MessageKind kind, ByteBuffer question, Duration deadline) {
    return call(to, Lane.CONTROL, kind, Outgoing.of(question), deadline)
        .thenApply(
            reply -> {
              reply.payload().close();
              return reply.header();
            });
  }

  /** The same, with the codecs of an {@link Rpc}. */
  default <Q, R> CompletableFuture<R> question(
      HostPort to, Rpc<Q, R> rpc, Q request, Duration deadline) {
    return call(to, Lane.CONTROL, rpc, request, deadline);
  }

  /**
   * Asks one thing, and waits for the answer.
   *
   * @return its header
   * @throws FsException as {@link #call}; EAGAIN in place of a {@link NotLeaderException}
   */
  default ByteBuffer ask(HostPort to, MessageKind kind, ByteBuffer question, Duration deadline) {
    return Futures.join(
        question(to, kind, question, deadline),
        cause ->
            cause instanceof NotLeaderException moved
                ? moved.asRetryable()
                : Futures.asFsException(cause, Errno.EIO, to + ": " + cause));
  }

  /** The same, with the codecs of an {@link Rpc}. */
  default <Q, R> R ask(HostPort to, Rpc<Q, R> rpc, Q request, Duration deadline) {
    return rpc.decodeResponse(ask(to, rpc.kind(), rpc.encodeRequest(request), deadline));
  }

  /** What the connections have observed about the network link. */
  default LinkMonitor link() {
    return new LinkMonitor();
  }

  /** Makes the next call to each unreachable server connect, however recent the last attempt. */
  default void resetBackoff() {}

  /** Closes all connections; calls in flight end with EHOSTDOWN. */
  @Override
  void close();

  /** Header and bulk bytes of a message to send. */
  record Outgoing(ByteBuffer header, Payload payload, Flow flow) {
    /** A message outside any flow. */
    public Outgoing(ByteBuffer header, Payload payload) {
      this(header, payload, Flow.NONE);
    }

    /** A message without bulk bytes. */
    public static Outgoing of(ByteBuffer header) {
      return new Outgoing(header, Payload.empty());
    }
  }
}
