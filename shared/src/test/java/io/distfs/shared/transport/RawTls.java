package io.distfs.shared.transport;

import io.distfs.shared.key.NodeKey;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** For tests that speak to a server of another machine by themselves. Stateless. */
public final class RawTls {
  private static final char[] NO_PASSWORD = {};

  private RawTls() {}

  /** Proves that key, to any server. */
  public static SSLContext context(NodeKey key) throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry("own", key.key(), NO_PASSWORD, new Certificate[] {key.certificate()});
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, NO_PASSWORD);
    SSLContext context = SSLContext.getInstance("TLSv1.3");
    context.init(keys.getKeyManagers(), new TrustManager[] {new AnyCertificate()}, null);
    return context;
  }

  /** Says HELLO, and the first half of an ENROLL. */
  public static void sendHalfAFrame(Socket socket) throws IOException {
    socket.getOutputStream().write(hello());
    ByteBuffer token = ByteBuffer.allocate(1_000);
    byte[] enroll = RawFrames.of(FrameType.REQUEST, MessageKind.ENROLL, 1, token, 0);
    socket.getOutputStream().write(enroll, 0, enroll.length / 2);
  }

  static byte[] hello() {
    ByteBuffer hello = Hello.of(Identity.client()).encode();
    return RawFrames.of(FrameType.REQUEST, MessageKind.HELLO, 0, hello, 0);
  }

  /** How many bytes are read until the other end closes. */
  public static int readToEnd(Socket socket) throws IOException {
    try {
      return socket.getInputStream().readAllBytes().length;
    } catch (SocketException e) { // closed with bytes of ours unread
      return 0;
    }
  }
}
