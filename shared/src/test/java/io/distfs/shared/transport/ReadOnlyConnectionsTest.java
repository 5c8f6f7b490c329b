package io.distfs.shared.transport;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.FsException;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.key.TestKeys;
import io.netty.handler.ssl.SslProvider;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

final class ReadOnlyConnectionsTest {
  private static final NodeKey SERVER = TestKeys.of("server");
  private static final NodeKey MOUNT = TestKeys.of("mount");
  private static final Duration LIMIT = Duration.ofSeconds(20);

  @Test
  void keyAtItsLimitConnectsAgainAfterAClose() {
    try (KeyedServer server = new KeyedServer(SERVER);
        NettyRpcClient second = client()) {
      server.know(MOUNT, new KeyHolder.Mount(true));
      server.start(new TlsPolicy(_ -> false, () -> SslProvider.JDK, LIMIT.toMillis(), 1));
      try (NettyRpcClient first = client()) {
        query(server, first);
        assertThatThrownBy(() -> query(server, second)).isInstanceOf(FsException.class);
      }
      Awaitility.await()
          .atMost(LIMIT)
          .ignoreException(FsException.class)
          .untilAsserted(() -> query(server, second));
    }
  }

  private static NettyRpcClient client() {
    return new NettyRpcClient(
        Identity.client(),
        ServerTrust.own(),
        null,
        new ClientTls(MOUNT, SERVER.id()::equals),
        KeyedServer.remote(SslProvider.JDK));
  }

  private static void query(KeyedServer server, NettyRpcClient client) {
    var _ = client.ask(server.address(), MessageKind.QUERY, ByteBuffer.allocate(0), LIMIT);
  }
}
