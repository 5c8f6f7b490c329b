package io.distfs.server.session;

import io.distfs.shared.error.Errno;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.ForwardingResponder;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Responder;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A responder that runs a task just before its response. */
record ObservedResponder(Responder target, Runnable onResponse) implements ForwardingResponder {
  @Override
  public void reply(ByteBuffer header, Payload payload) {
    onResponse.run();
    target.reply(header, payload);
  }

  @Override
  public void fail(Errno errno, String message) {
    onResponse.run();
    target.fail(errno, message);
  }

  @Override
  public void redirect(@Nullable ServerId leader) {
    onResponse.run();
    target.redirect(leader);
  }
}
