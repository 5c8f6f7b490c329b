package io.distfs.server.access;

import io.distfs.shared.error.Errno;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.ErrorResponses;
import io.distfs.shared.transport.ForwardingResponder;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Responder;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Passes the response to a read of stored bytes through a function.
 *
 * @param responseBytes how long the new response is, for its reservation
 */
record SliceResponder(Responder target, int responseBytes, Transform transform)
    implements ForwardingResponder {

  /** A header, and views that stay valid as long as the stored bytes do. */
  record Response(ByteBuffer header, List<ByteBuffer> views) {}

  /** May throw an FsException, which becomes the response. */
  @FunctionalInterface
  interface Transform {
    Response apply(Response stored);
  }

  @Override
  public void reply(ByteBuffer header, Payload payload) {
    Response response;
    try {
      response = transform.apply(new Response(header, List.of(payload.views())));
    } catch (RuntimeException e) {
      payload.close();
      ErrorResponses.send("a read of slices", target, e);
      return;
    }
    target.reply(
        response.header, Payload.of(payload::close, response.views.toArray(ByteBuffer[]::new)));
  }

  @Override
  public boolean transforms() {
    return true;
  }

  @Override
  public boolean reserve(int bytes, Runnable retry) {
    return target.reserve(Math.max(bytes, responseBytes), retry);
  }

  @Override
  public void fail(Errno errno, String message) {
    target.fail(errno, message);
  }

  @Override
  public void redirect(@Nullable ServerId leader) {
    target.redirect(leader);
  }
}
