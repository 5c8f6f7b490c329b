package io.distfs.shared.transport;

/** Takes connections at a server's address. Thread-safe. */
public interface Listener extends AutoCloseable {
  /**
   * Receives in another way from now on. Peers have to connect again, and the address stays taken
   * meanwhile.
   */
  void receive(Reception next);

  /** Exports its connections. */
  void measureWith(RpcMetrics metrics);

  /** Stops listening and closes all connections; waits a bounded time. */
  @Override
  void close();
}
