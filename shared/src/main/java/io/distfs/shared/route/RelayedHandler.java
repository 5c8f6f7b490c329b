package io.distfs.shared.route;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.transport.ErrorResponses;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.RequestHandler;
import io.distfs.shared.transport.Responder;
import java.nio.ByteBuffer;
import java.util.function.Function;

/**
 * The two ends of an admin request's way. On the network it needs a server's key, which vouches
 * that it came over that server's admin socket; a loopback connection proves less than the socket
 * does. It is relayed at most once, and as it arrived, since the receiver may be of a later
 * version. Thread-safe.
 */
sealed interface RelayedHandler {
  void fromSocket(Request request, Responder responder);

  void fromNetwork(Request request, Responder responder);

  /** The route {@code ADMIN_TO_LEADER}. */
  record ToLeader(Relay relay, RequestHandler local) implements RelayedHandler {
    @Override
    public void fromSocket(Request request, Responder responder) {
      if (relay.isLeader()) {
        local.handle(request, responder);
      } else {
        ErrorResponses.replyOrFail(
            request.kind(), responder, relay.toLeader(request.kind(), request.header()));
      }
    }

    @Override
    public void fromNetwork(Request request, Responder responder) {
      if (!(request.holder() instanceof KeyHolder.Server)) {
        throw new FsException(Errno.EPERM, "the cluster is changed over the admin socket only");
      }
      if (relay.isLeader()) {
        local.handle(request, responder);
      } else {
        responder.redirect(relay.leader());
      }
    }
  }

  /** The route {@code ADMIN_TO_SERVER}, which the commands for disks take. */
  record ToServer(Relay relay, Function<ByteBuffer, ServerId> target, RequestHandler local)
      implements RelayedHandler {
    @Override
    public void fromSocket(Request request, Responder responder) {
      ServerId server = targetOf(request);
      if (server.equals(relay.self())) {
        local.handle(request, responder);
      } else {
        ErrorResponses.replyOrFail(
            request.kind(), responder, relay.toServer(server, request.kind(), request.header()));
      }
    }

    @Override
    public void fromNetwork(Request request, Responder responder) {
      if (!(request.holder() instanceof KeyHolder.Server)
          || !targetOf(request).equals(relay.self())) {
        throw new FsException(Errno.EPERM, "disks are changed over the admin socket only");
      }
      local.handle(request, responder);
    }

    private ServerId targetOf(Request request) {
      return target.apply(request.header().duplicate());
    }
  }
}
