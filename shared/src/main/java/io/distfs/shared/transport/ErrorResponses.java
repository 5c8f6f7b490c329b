package io.distfs.shared.transport;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Futures;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps the failure of a handler to its response. Stateless. */
public final class ErrorResponses {
  private static final Logger LOG = LoggerFactory.getLogger(ErrorResponses.class);

  private ErrorResponses() {}

  /** Runs a part of a handler. A bug in it costs this request, not the connection or the thread. */
  public static void guard(MessageKind kind, Responder responder, Runnable work) {
    try {
      work.run();
    } catch (RuntimeException | InternalError e) {
      send(kind, responder, e);
    }
  }

  /** Responds with the header when it is complete, or with its failure. */
  public static void replyOrFail(
      MessageKind kind, Responder responder, CompletableFuture<ByteBuffer> header) {
    var _ =
        header.whenComplete(
            (bytes, error) -> {
              if (error == null) {
                responder.reply(bytes, Payload.empty());
              } else {
                send(kind, responder, error);
              }
            });
  }

  /** Responds with a failure, which may be that of a future. */
  public static void send(MessageKind kind, Responder responder, Throwable error) {
    send(kind.name(), responder, error);
  }

  /** The same, with a description of the request for the log. */
  public static void send(String request, Responder responder, Throwable error) {
    Throwable cause = Futures.cause(error);
    switch (cause) {
      case NotLeaderException elsewhere -> responder.redirect(elsewhere.leader());
      case FsException known -> responder.fail(known.errno(), known.detail());
      case RejectedExecutionException _ ->
          responder.fail(Errno.EAGAIN, "too many requests are waiting; try again");
      // How the JVM reports an I/O error under a mapping.
      case InternalError fault -> {
        LOG.error("{} failed on a mapped file", request, fault);
        responder.fail(Errno.EIO, "the device failed: " + fault.getMessage());
      }
      default -> {
        LOG.error("{} failed unexpectedly", request, error);
        responder.fail(Errno.EIO, "the server failed on this request: " + cause);
      }
    }
  }
}
