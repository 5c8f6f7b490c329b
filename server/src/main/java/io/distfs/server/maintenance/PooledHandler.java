package io.distfs.server.maintenance;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.RequestHandler;
import io.distfs.shared.transport.Responder;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves a request without payload on a bounded pool, because its response may block. */
public record PooledHandler(Executor pool, Function<ByteBuffer, Reply> service)
    implements RequestHandler {
  private static final Logger LOG = LoggerFactory.getLogger(PooledHandler.class);

  /** For a response that has no payload either. */
  public static PooledHandler ofHeaders(Executor pool, UnaryOperator<ByteBuffer> service) {
    return new PooledHandler(pool, header -> new Reply(service.apply(header), Payload.empty()));
  }

  @Override
  public void handle(Request request, Responder responder) {
    request.payload().close();
    try {
      pool.execute(() -> serve(request, responder));
    } catch (RejectedExecutionException e) {
      responder.fail(Errno.EAGAIN, "too many requests are waiting; try again");
    }
  }

  private void serve(Request request, Responder responder) {
    try {
      Reply reply = service.apply(request.header());
      responder.reply(reply.header(), reply.payload());
    } catch (NotLeaderException e) {
      responder.redirect(e.leader());
    } catch (FsException e) {
      responder.fail(e.errno(), e.detail());
    } catch (RuntimeException | InternalError e) {
      LOG.error("{} failed unexpectedly", request.kind(), e);
      responder.fail(Errno.EIO, "the server failed on this request: " + e);
    }
  }
}
