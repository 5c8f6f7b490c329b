package io.distfs.server.security;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.transport.LaterReply;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.Request;
import io.distfs.shared.transport.RequestHandler;
import io.distfs.shared.transport.Responder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;

/**
 * Brings to the leader what changes the cluster, whichever server's admin socket it came over.
 * Thread-safe.
 */
public final class LeaderRelay {
  private final AccessParts parts;

  /** Over these parts. */
  public LeaderRelay(AccessParts parts) {
    this.parts = parts;
  }

  /**
   * For the admin socket. A leader on this machine has a socket of its own, which is to be asked
   * next; one on another is asked by this server.
   *
   * @param leaders answers where this server leads
   */
  public RequestHandler fromSocket(MessageKind kind, RequestHandler leaders) {
    return (request, responder) -> {
      if (parts.raft().isLeader()) {
        leaders.handle(request, responder);
        return;
      }
      request.payload().close();
      AccessParts.KnownPlace leader = parts.leaderElsewhere();
      if (leader != null && isHere(leader.address())) {
        responder.redirect(leader.server());
      } else {
        LaterReply.send(
            "an admin request", parts.passOn(leader, kind, request.header()), responder);
      }
    };
  }

  /** For the admin socket: passes a request on to another server, whether that leads or not. */
  public RequestHandler toServer(ServerId server) {
    return (request, responder) -> {
      request.payload().close();
      HostPort address =
          parts.state().clusterMap().server(server) == null
              ? null
              : parts.whereabouts().address(server);
      if (address == null) {
        responder.fail(
            Errno.ENOENT, "the cluster has no server " + server + "; see 'distfs servers'");
      } else if (isHere(address)) {
        responder.redirect(server);
      } else {
        LaterReply.send(
            "an admin request",
            parts.passOn(
                new AccessParts.KnownPlace(server, address), request.kind(), request.header()),
            responder);
      }
    };
  }

  /**
   * For connections: only a server on another machine may have taken it over its socket.
   *
   * @param leaders answers where this server leads
   */
  public RequestHandler fromServers(RequestHandler leaders) {
    return (request, responder) -> takeFromServer(request, responder, leaders);
  }

  private void takeFromServer(Request request, Responder responder, RequestHandler leaders) {
    if (!(request.holder() instanceof KeyHolder.Server)) {
      request.payload().close();
      throw new FsException(Errno.EPERM, "the cluster is changed over the admin socket only");
    }
    if (parts.raft().isLeader()) {
      leaders.handle(request, responder);
    } else {
      request.payload().close();
      responder.redirect(parts.raft().leader());
    }
  }

  private static boolean isHere(HostPort server) {
    try {
      InetAddress address = InetAddress.getByName(server.host());
      return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (IOException _) { // a name that only others know
      return false;
    }
  }
}
