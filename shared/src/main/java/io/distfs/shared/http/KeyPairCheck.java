package io.distfs.shared.http;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;

/**
 * Finds a certificate that was renewed without its key, by one handshake in memory. Loading the two
 * files does not compare them, and a handshake works for every kind of key. Stateless.
 */
final class KeyPairCheck {
  private static final int BUFFER_BYTES = 128 << 10;

  /** More than a handshake takes, although an engine may pause within a flight. */
  private static final int FLIGHTS = 6;

  private KeyPairCheck() {}

  /** Throws unless the server's signature matches its certificate, whoever has issued that. */
  static void require(SslContext context) throws SSLException {
    SSLEngine server = context.newEngine(ByteBufAllocator.DEFAULT);
    SSLEngine client =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.JDK)
            .trustManager(InsecureTrustManagerFactory.INSTANCE)
            .build()
            .newEngine(ByteBufAllocator.DEFAULT);
    client.beginHandshake();
    server.beginHandshake();
    ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
    ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
    for (int flight = 0; flight < FLIGHTS; flight++) {
      deliver(client, toServer, server);
      deliver(server, toClient, client);
    }
  }

  /** What the receiver does not take yet stays on the wire. */
  private static void deliver(SSLEngine from, ByteBuffer wire, SSLEngine to) throws SSLException {
    SSLEngineResult result;
    do {
      result = from.wrap(ByteBuffer.allocate(0), wire);
    } while (result.bytesProduced() > 0);
    wire.flip();
    ByteBuffer plain = ByteBuffer.allocate(BUFFER_BYTES);
    do {
      result = to.unwrap(wire, plain);
      for (Runnable task = to.getDelegatedTask(); task != null; task = to.getDelegatedTask()) {
        task.run();
      }
    } while (result.bytesConsumed() > 0);
    wire.compact();
  }
}
