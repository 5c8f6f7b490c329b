package io.distfs.server.maintenance;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.RequestHandler;
import io.distfs.shared.transport.Responder;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves a request on a bounded pool, because its response may block. */
public record PooledHandler(Executor pool, Function<ByteBuffer, Reply> service)
    implements RequestHandler {
  private static final Logger LOG = LoggerFactory.getLogger(PooledHandler.class);

  /** For a request with a payload, which is copied to the heap, and a response without one. */
  public static RequestHandler ofUploads(
      Executor pool, BiFunction<ByteBuffer, ByteString, ByteBuffer> service) {
    return (request, responder) -> {
      byte[] bytes = new byte[request.payload().bytes()];
      Stream.of(request.payload().views()).forEach(ByteBuffer.wrap(bytes)::put);
      ofHeaders(pool, header -> service.apply(header, ByteString.wrap(bytes)))
          .handle(request, responder);
    };
  }

  /** For a request and a response without payload. */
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
