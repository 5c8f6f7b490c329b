package io.distfs.server.security;

import io.distfs.server.cluster.FolderLayout;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.message.KeyedServer;
import io.distfs.shared.transport.ClientTls;
import io.distfs.shared.transport.ClusterRpcs;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.PeerRpc;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.transport.ServerTrust;
import io.distfs.shared.wire.Empty;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reaches a cluster from a command, with the key and the peers that a data directory holds. It is
 * to commands what {@link Whereabouts} is to a running server. Thread-safe.
 */
public final class PeerClient implements AutoCloseable {
  /** The account of an installed server. */
  public static final String SERVER_USER = "distfs";

  /** Includes loading TLS on a busy machine. A dead host fails sooner, when connecting. */
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(30);

  private final Map<ServerId, KeyedServer> known = new ConcurrentHashMap<>();
  private final PeerRpc rpc;

  /** Makes the connections. */
  @FunctionalInterface
  public interface Dialer {
    PeerRpc connect(Identity identity, ServerTrust trust, Supplier<ClientTls> tls);
  }

  /**
   * @param cluster the only one to talk to; null for that of the first server reached
   */
  public PeerClient(FolderLayout layout, @Nullable ClusterId cluster) {
    this(layout, cluster, PeerRpc::connect);
  }

  /** As {@link #PeerClient(FolderLayout, ClusterId)}, over another network. */
  public PeerClient(FolderLayout layout, @Nullable ClusterId cluster, Dialer dialer) {
    learn(Neighbours.load(layout.neighbours()).servers());
    rpc =
        dialer.connect(
            new Identity(Identity.Role.TOOL, cluster, null),
            ServerTrust.user(SERVER_USER),
            () -> new ClientTls(NodeKey.load(layout.key()), this::isServer));
  }

  private boolean isServer(KeyId key) {
    return known.values().stream().anyMatch(server -> server.key().equals(key));
  }

  /** Trusts these servers too. */
  public void learn(List<KeyedServer> servers) {
    servers.forEach(server -> known.put(server.server(), server));
  }

  /** The servers with a key that are known so far, the directory's own included. */
  public List<KeyedServer> servers() {
    return List.copyOf(known.values());
  }

  /** The cluster as one server sees it, or exceptionally an FsException. */
  public CompletableFuture<ClusterState> state(HostPort server) {
    return rpc.question(server, ClusterRpcs.CLUSTER, Empty.MESSAGE, REQUEST_LIMIT);
  }

  /** As {@link #state}, blocking; null if the server does not tell. */
  public @Nullable ClusterState stateOrNull(HostPort server) {
    return state(server).exceptionally(_ -> null).join();
  }

  /** The leader's view, found through what one server has said; null if no leader responds. */
  public @Nullable ClusterState leaderState(ClusterState first) {
    if (isOfLeader(first)) {
      return first;
    }
    learn(first.local().keyed());
    ServerInfo leader = first.leader() == null ? null : first.map().server(first.leader());
    List<HostPort> candidates =
        leader == null
            ? servers().stream().map(KeyedServer::address).toList()
            : List.of(leader.address());
    for (HostPort candidate : candidates) {
      ClusterState state = stateOrNull(candidate);
      if (state != null && isOfLeader(state)) {
        return state;
      }
    }
    return null;
  }

  private static boolean isOfLeader(ClusterState state) {
    return state.answering().equals(state.leader());
  }

  /** The incarnation that responds as that server at an address, if any does. */
  public OptionalLong incarnation(ServerId server, HostPort address) {
    return rpc.greet(address)
        .handle(
            (greeting, _) ->
                greeting == null ? OptionalLong.empty() : greeting.incarnationOf(server))
        .join();
  }

  /** For other requests; closed with this client. */
  public RpcClient rpc() {
    return rpc;
  }

  @Override
  public void close() {
    rpc.close();
  }
}
