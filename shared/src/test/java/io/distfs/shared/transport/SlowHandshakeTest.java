package io.distfs.shared.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.key.TestKeys;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A server that many clients connect to at once completes their handshakes late. */
class SlowHandshakeTest {
  private static final NodeKey SERVER = TestKeys.of("server");
  private static final NodeKey MOUNT = TestKeys.of("mount");
  private static final TlsPolicy POLICY =
      new TlsPolicy(_ -> false, () -> SslProvider.OPENSSL, TlsPolicy.PRODUCT.strangerMillis());

  @Test
  void theAttemptAfterATimeoutWaitsLonger() throws IOException {
    try (KeyedServer server = new KeyedServer(SERVER);
        SlowLink link = new SlowLink(server.address());
        NettyRpcClient mount =
            new NettyRpcClient(
                Identity.client(),
                ServerTrust.own(),
                null,
                new ClientTls(MOUNT, SERVER.id()::equals),
                POLICY)) {
      server.know(MOUNT, new KeyHolder.Mount());
      server.start(POLICY);
      link.stall();
      assertThatThrownBy(query(mount, link)::join).hasMessageContaining("handshake timed out");

      mount.resetBackoff();
      CompletableFuture<Reply> second = query(mount, link);
      await()
          .during(Duration.ofMillis(ServerConnection.HELLO_MILLIS_MAX + 500))
          .failFast(second::isDone)
          .until(() -> !second.isDone());
      link.runAtFullSpeed();

      second.join().payload().close();
      assertThat(server.lastKey()).isEqualTo(MOUNT.id());
    }
  }

  private static CompletableFuture<Reply> query(NettyRpcClient mount, SlowLink link) {
    return mount.call(
        link.address(),
        Lane.CONTROL,
        MessageKind.QUERY,
        RpcClient.Outgoing.of(ByteBuffer.allocate(3)),
        Duration.ofMinutes(1));
  }
}
