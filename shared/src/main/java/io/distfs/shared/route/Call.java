package io.distfs.shared.route;

import io.distfs.shared.error.Errno;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.ErrorResponses;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.Responder;
import io.distfs.shared.transport.Rpc;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A request that is being served. It takes exactly one response, from any thread.
 *
 * @param <R> the response
 * @param request for its sender; the payload is already closed
 */
public record Call<R>(Rpc<?, R> rpc, Request request, Responder responder) {
  public void reply(R response) {
    reply(response, Payload.empty());
  }

  /** Takes over the payload. */
  public void reply(R response, Payload payload) {
    responder.reply(encode(response), payload);
  }

  /**
   * Responds, unless a large response finds no network memory. Then it is discarded, and the
   * handler runs again in its turn, on an event loop. For requests that can be repeated.
   */
  public void replyOrRepeat(R response, Runnable handler) {
    ByteBuffer header = encode(response);
    if (hasMemory(header.remaining(), handler)) {
      responder.reply(header, Payload.empty());
    }
  }

  /** Continues the handler once its response has memory; see {@link Responder#reserve}. */
  public void continueWithMemory(int bytes, Runnable work) {
    if (hasMemory(bytes, work)) {
      work.run();
    }
  }

  /** Whether the response has memory now. If not, {@code retry} continues the handler later. */
  public boolean hasMemory(int bytes, Runnable retry) {
    return responder.reserve(bytes, guarded(retry));
  }

  /** Responds when the future completes, with its value or its failure. */
  public void replyLater(CompletableFuture<R> response) {
    forward(response.thenApply(this::encode));
  }

  /** The same for another server's response, which may have fields that this version would drop. */
  public void forward(CompletableFuture<ByteBuffer> response) {
    ErrorResponses.replyOrFail(rpc.kind(), responder, response);
  }

  /** Responds as if the handler had thrown this. */
  public void fail(Throwable error) {
    ErrorResponses.send(rpc.kind(), responder, error);
  }

  /** The same, and names the subject of the request if the failure is logged. */
  public void fail(String subject, Throwable error) {
    ErrorResponses.send(rpc.kind() + " of " + subject, responder, error);
  }

  public void fail(Errno errno, String message) {
    responder.fail(errno, message);
  }

  /** Sends the caller to the leader; null if none is known. */
  public void redirect(@Nullable ServerId leader) {
    responder.redirect(leader);
  }

  /**
   * Continues the handler on a pool. The work responds or throws. A full pool throws here, which
   * the handler leaves to become EAGAIN.
   */
  public void continueOn(Executor pool, Runnable work) {
    pool.execute(guarded(work));
  }

  private Runnable guarded(Runnable work) {
    return () -> ErrorResponses.guard(rpc.kind(), responder, work);
  }

  private ByteBuffer encode(R response) {
    return rpc.responseEncoder().apply(response, request.header());
  }
}
