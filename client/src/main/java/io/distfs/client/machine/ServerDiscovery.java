package io.distfs.client.machine;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.transport.ClientTls;
import io.distfs.shared.transport.ClusterRpcs;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.transport.ServerTrust;
import io.distfs.shared.wire.Empty;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether to trust a server's key, and asks the known servers about one that is new: it may
 * have joined while this machine was off. Thread-safe.
 */
final class ServerDiscovery {
  private static final Logger LOG = LoggerFactory.getLogger(ServerDiscovery.class);
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(10);

  /**
   * A mount reconnects several times a second, also to an address that a foreign server has now.
   */
  private static final Duration PAUSE = Duration.ofSeconds(10);

  private final KnownServers known;
  private final Supplier<NodeKey> own;

  @GuardedBy("this")
  private CompletableFuture<Boolean> inquiry = CompletableFuture.completedFuture(false);

  @GuardedBy("this")
  private long nextNanos = System.nanoTime();

  ServerDiscovery(KnownServers known, Supplier<NodeKey> own) {
    this.known = known;
    this.own = own;
  }

  /** Whether a key is trusted now. Never blocks; an unknown key starts an inquiry. */
  boolean isServer(KeyId key) {
    if (known.isServer(key)) {
      return true;
    }
    synchronized (this) {
      if (inquiry.isDone() && System.nanoTime() - nextNanos >= 0) {
        nextNanos = System.nanoTime() + PAUSE.toNanos();
        inquiry =
            CompletableFuture.supplyAsync(
                () -> inquire(key),
                task -> Thread.ofVirtual().name("distfs-discovery").start(task));
      }
    }
    return false;
  }

  /** The last inquiry: whether a known server has vouched for the key. */
  synchronized CompletableFuture<Boolean> inquiry() {
    return inquiry;
  }

  private boolean inquire(KeyId key) {
    for (List<HostPort> cluster : known.addresses()) {
      try (NettyRpcClient rpc =
          new NettyRpcClient(
              Identity.tool(),
              ServerTrust.own(),
              () -> new ClientTls(own.get(), known::isServer))) {
        for (HostPort server : cluster) {
          if (vouches(rpc, server, key)) {
            return true;
          }
        }
      }
    }
    return false;
  }

  private boolean vouches(RpcClient rpc, HostPort server, KeyId key) {
    try {
      ClusterState state = rpc.ask(server, ClusterRpcs.CLUSTER, Empty.MESSAGE, REQUEST_LIMIT);
      if (state.local().keyed().stream().anyMatch(each -> each.key().equals(key))) {
        known.follow(state.map().cluster(), state.local().keyed());
      }
    } catch (FsException e) {
      LOG.debug("{} does not list the servers: {}", server, e.detail());
    }
    return known.isServer(key);
  }
}
