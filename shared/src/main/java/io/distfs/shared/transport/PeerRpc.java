package io.distfs.shared.transport;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.key.KeyId;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An {@link RpcClient} that also tells who responds at an address. Thread-safe. */
public interface PeerRpc extends RpcClient {
  /** Refuses servers that this side must not talk to, whatever their rights. */
  @FunctionalInterface
  interface Company {
    /** Why not to that one; null if it may. On an event loop: must not block. */
    @Nullable String refusal(Greeting server);

    /** Refuses what either of the two does. */
    default Company and(Company other) {
      return server -> {
        String refusal = refusal(server);
        return refusal != null ? refusal : other.refusal(server);
      };
    }
  }

  /** Over TCP, as {@link NettyRpcClient#NettyRpcClient(Identity, ServerTrust, Supplier)}. */
  static PeerRpc connect(Identity identity, ServerTrust trust, Supplier<ClientTls> tls) {
    return new NettyRpcClient(identity, trust, tls);
  }

  /**
   * Connects only to hear who answers there now, and what it says of itself. Ends within 5 s on
   * this machine, 9 s on others, exceptionally as {@link #call}.
   */
  CompletableFuture<Greeting> greet(HostPort to);

  /**
   * As {@link #greet(HostPort)}, but on another machine only who holds that key, whoever's it is.
   */
  CompletableFuture<Greeting> greet(HostPort to, KeyId key);

  /** From now on each server that is connected to is judged so, too. */
  void keepTo(Company chosen);

  /** Measures all requests from now on. */
  void measureWith(RpcMetrics chosen);
}
