package io.distfs.shared.transport;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslProvider;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Which connections go through TLS, and how. Immutable.
 *
 * @param isHere whether an address is one that only this machine reaches
 * @param engine asked for when the first connection may need it: a program that stays on its
 *     machine loads none
 * @param strangerMillis from connecting until the cluster must know the key
 * @param readOnlyConnectionsMax of one read-only key
 */
record TlsPolicy(
    Predicate<InetAddress> isHere,
    Supplier<SslProvider> engine,
    long strangerMillis,
    int readOnlyConnectionsMax) {
  /** Twelve for each session that a read-only key may have, eight of them for block data. */
  private static final int READ_ONLY_CONNECTIONS_MAX = 3072;

  /** BoringSSL takes half of the processor time that the JDK's engine does. */
  static final TlsPolicy PRODUCT =
      new TlsPolicy(
          InetAddress::isLoopbackAddress,
          () ->
              OpenSsl.isAvailable() && SslProvider.isTlsv13Supported(SslProvider.OPENSSL)
                  ? SslProvider.OPENSSL
                  : SslProvider.JDK,
          10_000);

  TlsPolicy(Predicate<InetAddress> isHere, Supplier<SslProvider> engine, long strangerMillis) {
    this(isHere, engine, strangerMillis, READ_ONLY_CONNECTIONS_MAX);
  }

  boolean isHere(InetAddress address) {
    return isHere.test(address);
  }

  /** Whether both ends of a connection are. */
  boolean isHere(InetSocketAddress one, InetSocketAddress other) {
    return isHere(one.getAddress()) && isHere(other.getAddress());
  }
}
