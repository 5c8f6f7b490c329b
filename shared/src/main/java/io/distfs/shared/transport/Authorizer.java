package io.distfs.shared.transport;

import io.distfs.shared.error.Errno;
import java.util.function.Consumer;

/**
 * Refuses the kinds of request that a mount's key never permits. {@link Reception} puts it before
 * every handler. The connection stays open: its other requests are in order. Thread-safe.
 *
 * @param onDenied counts a refusal
 */
record Authorizer(MessageKind kind, RequestHandler handler, Consumer<MessageKind> onDenied)
    implements RequestHandler {
  @Override
  public void handle(Request request, Responder responder) {
    if (request.scoped() != null && kind.scoped() == MessageKind.Scoped.NEVER) {
      deny(request);
      responder.fail(
          Errno.EPERM,
          "this machine's key is scoped and cannot inspect the cluster; run the command on a server");
    } else if (request.isReadOnly() && !kind.permitsReadOnlyKeys()) {
      deny(request);
      responder.fail(Errno.EROFS, kind + " is refused: this machine's key is read-only");
    } else {
      handler.handle(request, responder);
    }
  }

  private void deny(Request request) {
    request.payload().close();
    onDenied.accept(kind);
  }
}
