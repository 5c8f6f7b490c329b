package io.distfs.shared.transport;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.EnrolReply;
import io.distfs.shared.message.EnrolRequest;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.wire.Empty;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/** Shows a token to the servers that stand in it, one after the other. Stateless. */
public final class TokenCall {
  /** To connect, prove keys, and ask the leader. */
  private static final Duration ASK_LIMIT = Duration.ofSeconds(12);

  private TokenCall() {}

  /**
   * Has the cluster take a machine's key.
   *
   * @param trust whose servers on this machine are believed
   * @param request with what stands in the token
   * @throws FsException EHOSTDOWN if no server can take it now; else what the cluster has against
   *     it
   */
  public static EnrolReply show(NodeKey own, ServerTrust trust, Token token, EnrolRequest request) {
    EnrolRequest ofKey = request.ofKey(own.id()); // a server on this machine sees no key
    return firstResponse(
        own, trust, token, (rpc, server) -> rpc.ask(server, ClusterRpcs.ENROLL, ofKey, ASK_LIMIT));
  }

  /**
   * Shows a token with a key that is registered already, so that the cluster compares their rights.
   * The token's own addresses may be outdated.
   *
   * @throws FsException as {@link #show}
   */
  public static EnrolReply showAgain(ClientTls tls, List<HostPort> servers, EnrolRequest request) {
    return firstResponse(
        tls,
        ServerTrust.own(),
        servers,
        (rpc, server) -> rpc.ask(server, ClusterRpcs.ENROLL, request, ASK_LIMIT));
  }

  /**
   * The cluster that issued a token, without using the token.
   *
   * @throws FsException EHOSTDOWN if none of its servers responds
   */
  public static ClusterId cluster(NodeKey own, ServerTrust trust, Token token) {
    return firstResponse(own, trust, token, TokenCall::clusterAt);
  }

  private static ClusterId clusterAt(NettyRpcClient rpc, HostPort server) {
    ClusterId cluster = Futures.join(rpc.greet(server)).identity().cluster();
    if (cluster == null) {
      throw new FsException(Errno.EHOSTDOWN, server + " is not in a cluster yet");
    }
    return cluster;
  }

  private static <T> T firstResponse(
      NodeKey own,
      ServerTrust trust,
      Token token,
      BiFunction<NettyRpcClient, HostPort, T> request) {
    Predicate<KeyId> isNamed = key -> token.servers().stream().anyMatch(server -> server.has(key));
    return firstResponse(
        new ClientTls(own, isNamed),
        trust,
        token.servers().stream().map(Token.Server::address).toList(),
        request);
  }

  private static <T> T firstResponse(
      ClientTls tls,
      ServerTrust trust,
      List<HostPort> servers,
      BiFunction<NettyRpcClient, HostPort, T> request) {
    List<String> silent = new ArrayList<>();
    try (NettyRpcClient rpc = new NettyRpcClient(Identity.tool(), trust, null, tls)) {
      for (HostPort server : servers) {
        try {
          return request.apply(rpc, server);
        } catch (FsException e) {
          if (!isOfOneServer(e.errno())) {
            throw e; // by the whole cluster
          }
          silent.add(e.detail());
        }
      }
    }
    throw new FsException(
        Errno.EHOSTDOWN, "no server accepted the token: " + String.join("; ", silent));
  }

  /** Whether one of these servers does not know a key any more; silence says nothing. */
  public static boolean isNeeded(ClientTls own, List<HostPort> servers) {
    return isNeeded(own, servers, Identity.tool());
  }

  /**
   * As {@link #isNeeded(ClientTls, List)}, for who belongs to a cluster.
   *
   * @throws FsException EPROTO if it is another one
   */
  public static boolean isNeeded(ClientTls own, List<HostPort> servers, Identity who) {
    try (NettyRpcClient rpc = new NettyRpcClient(who, ServerTrust.own(), null, own)) {
      for (HostPort server : servers) {
        try {
          rpc.ask(server, ClusterRpcs.CLUSTER, Empty.MESSAGE, ASK_LIMIT);
          return false;
        } catch (FsException e) {
          if (e.errno() == Errno.EACCES) {
            return true;
          }
          if (e.errno() == Errno.EPROTO && who.cluster() != null) {
            throw e;
          }
        }
      }
    }
    return false;
  }

  /** Whether another server may do better. */
  private static boolean isOfOneServer(Errno errno) {
    return switch (errno) {
      case EHOSTDOWN, ETIMEDOUT, EAGAIN, EIO, EPROTO -> true;
      default -> false;
    };
  }
}
