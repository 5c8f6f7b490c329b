package io.distfs.shared.transport;

import static io.distfs.shared.transport.RawTls.context;
import static io.distfs.shared.transport.RawTls.hello;
import static io.distfs.shared.transport.RawTls.readToEnd;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.key.TestKeys;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.internal.PlatformDependent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What strangers on other machines can do to a server, while somebody it knows goes on. */
@Timeout(60)
class StrangerTest {
  private static final NodeKey SERVER = TestKeys.of("server");
  private static final NodeKey MOUNT = TestKeys.of("mount");
  private static final NodeKey OTHER = TestKeys.expired();
  private static final String ELSEWHERE = "127.0.0.9";
  private static final int READ_MILLIS_MAX = 10_000;
  private static final int CONNECTIONS = 3_000;
  private static final long GROWTH_MAX = 8L << 20;

  private final KeyedServer server = new KeyedServer(SERVER);
  private final HostPort address = server.address();
  private final NettyRpcClient mount =
      new NettyRpcClient(
          Identity.client(),
          ServerTrust.own(),
          null,
          new ClientTls(MOUNT, SERVER.id()::equals),
          KeyedServer.remote(SslProvider.JDK));

  private void start(SslProvider engine) {
    server.know(MOUNT, new KeyHolder.Mount());
    server.start(engine);
    askAsMount();
  }

  @AfterEach
  void close() {
    mount.close();
    server.close();
  }

  /** On the connection it has. */
  private void askAsMount() {
    RpcClient.Outgoing question = RpcClient.Outgoing.of(ByteBuffer.allocate(3));
    mount
        .call(address, Lane.CONTROL, MessageKind.QUERY, question, Duration.ofSeconds(5))
        .join()
        .payload()
        .close();
  }

  private Socket connect() throws IOException {
    InetAddress from = InetAddress.getByName(ELSEWHERE);
    Socket socket = new Socket(InetAddress.getByName(address.host()), address.port(), from, 0);
    socket.setSoTimeout(READ_MILLIS_MAX);
    return socket;
  }

  private Socket connect(SSLContext context) throws IOException {
    return context.getSocketFactory().createSocket(connect(), address.host(), address.port(), true);
  }

  @Test
  void silentOnesHaveFewPlacesAndLittleTime() throws Exception {
    start(SslProvider.OPENSSL);
    List<Socket> silent = new ArrayList<>();
    try {
      for (int i = 0; i < Strangers.FROM_ONE_MAX; i++) {
        silent.add(connect());
      }
      await().atMost(5, SECONDS).until(() -> server.connections() == 1 + Strangers.FROM_ONE_MAX);
      try (Socket oneMore = connect()) {
        assertThat(readToEnd(oneMore)).isZero();
        assertThat(server.connections()).isGreaterThan(1);
      }
      askAsMount();
      for (Socket socket : silent) {
        assertThat(readToEnd(socket)).isZero();
      }
    } finally {
      for (Socket socket : silent) {
        socket.close();
      }
    }
    await().atMost(5, SECONDS).until(() -> server.connections() == 1);
    askAsMount();
  }

  @Test
  void halfAFrameDoesNotBuyTime() throws Exception {
    start(SslProvider.OPENSSL);
    try (Socket socket = connect(context(OTHER))) {
      RawTls.sendHalfAFrame(socket);
      assertThat(readToEnd(socket)).isEqualTo(FrameLayout.FIXED_BYTES + Hello.BYTES);
    }
    assertThat(server.rejected(RejectReason.KEY)).isEqualTo(1);
    askAsMount();
  }

  @Test
  void aLongTokenIsRefusedByItsFirstBytes() throws Exception {
    start(SslProvider.OPENSSL);
    ByteBuffer token = ByteBuffer.allocate(FrameLayout.FIRST_HEADER_BYTES_MAX + 1);
    byte[] tooLong = RawFrames.of(FrameType.REQUEST, MessageKind.ENROLL, 1, token, 0);
    byte[] withPayload =
        RawFrames.of(FrameType.REQUEST, MessageKind.ENROLL, 1, ByteBuffer.allocate(0), 1);
    for (byte[] frame : List.of(tooLong, withPayload)) {
      try (Socket socket = connect(context(OTHER))) {
        socket.getOutputStream().write(hello());
        socket.getOutputStream().write(frame, 0, FrameLayout.FIXED_BYTES);
        assertThat(readToEnd(socket)).isGreaterThan(2 * FrameLayout.FIXED_BYTES + Hello.BYTES);
      }
    }
    assertThat(server.rejected(RejectReason.KEY)).isEqualTo(2);
    askAsMount();
  }

  @Test
  void thousandsOneAfterTheOtherLeaveNothingBehind() throws Exception {
    start(SslProvider.OPENSSL);
    byte[] rubbish = {22, 3, 1, 2, 0, 1}; // as a TLS handshake begins
    long before = 0;
    for (int i = 0; i < CONNECTIONS; i++) {
      if (i == CONNECTIONS / 10) { // by then all pools are in use
        before = PlatformDependent.usedDirectMemory();
      }
      try (Socket socket = connect()) {
        socket.getOutputStream().write(rubbish);
      }
      if (i % 100 == 0) {
        askAsMount();
      }
    }
    await().atMost(5, SECONDS).until(() -> server.connections() == 1);
    assertThat(PlatformDependent.usedDirectMemory() - before).isLessThan(GROWTH_MAX);
  }

  /** A client that takes up a session again does not show its certificate a second time. */
  @ParameterizedTest
  @EnumSource(names = {"OPENSSL", "JDK"})
  void aKeyIsKnownOnLaterConnectionsOfASessionToo(SslProvider engine) throws Exception {
    server.know(OTHER, new KeyHolder.Mount());
    start(engine);
    SSLContext context = context(OTHER);
    ByteBuffer question = ByteBuffer.allocate(3);
    int answers = 2 * FrameLayout.FIXED_BYTES + Hello.BYTES + question.remaining();
    for (int i = 0; i < 3; i++) {
      askAsMount();
      assertThat(server.lastKey()).isEqualTo(MOUNT.id());
      try (Socket socket = connect(context)) {
        socket.getOutputStream().write(hello());
        socket
            .getOutputStream()
            .write(RawFrames.of(FrameType.REQUEST, MessageKind.QUERY, 1, question, 0));
        assertThat(socket.getInputStream().readNBytes(answers)).hasSize(answers);
      }
      assertThat(server.lastKey()).isEqualTo(OTHER.id());
    }
  }
}
