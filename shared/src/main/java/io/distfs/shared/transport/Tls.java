package io.distfs.shared.transport;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.NodeKey;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import javax.net.ssl.SSLException;

/**
 * TLS as both ends speak it: version 1.3, and each proves that it holds its key. What else a
 * certificate says is never looked at, so no clock stops a connection. Thread-safe.
 */
final class Tls {
  /**
   * A server that a fleet connects to needs seconds. Giving up sooner wastes its work on the
   * handshake, and the next attempt adds to its load.
   */
  static final long HANDSHAKE_MILLIS_MAX = 10_000;

  /** For the last words to a peer that takes nothing any more. */
  private static final long FAREWELL_MILLIS_MAX = 1_000;

  private static final String VERSION = "TLSv1.3";

  private final SslContext context;

  private Tls(SslContextBuilder builder, SslProvider engine) {
    try {
      this.context =
          builder.sslProvider(engine).protocols(VERSION).trustManager(new AnyCertificate()).build();
    } catch (SSLException e) {
      throw new FsException(Errno.EIO, "no TLS with this key: " + Reasons.of(e), e);
    }
  }

  /** For the end that listens. */
  static Tls server(NodeKey own, SslProvider engine) {
    return new Tls(
        SslContextBuilder.forServer(own.key(), own.certificate()).clientAuth(ClientAuth.REQUIRE),
        engine);
  }

  /** For the end that connects. */
  static Tls client(NodeKey own, SslProvider engine) {
    return new Tls(
        SslContextBuilder.forClient()
            .keyManager(own.key(), own.certificate())
            .endpointIdentificationAlgorithm(null),
        engine);
  }

  /** The first handler of a new channel. */
  SslHandler handler(ByteBufAllocator allocator) {
    SslHandler handler = context.newHandler(allocator);
    handler.setHandshakeTimeoutMillis(HANDSHAKE_MILLIS_MAX);
    handler.setCloseNotifyFlushTimeoutMillis(FAREWELL_MILLIS_MAX);
    return handler;
  }

  /** Which key the other end has proved to hold, once the handshake is over. */
  static KeyId proved(ChannelPipeline pipeline) throws SSLException {
    return KeyId.of(
        pipeline
            .get(SslHandler.class)
            .engine()
            .getSession()
            .getPeerCertificates()[0]
            .getPublicKey());
  }
}
