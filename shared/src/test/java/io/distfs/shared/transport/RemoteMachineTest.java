package io.distfs.shared.transport;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.key.TestKeys;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslProvider;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Loopback addresses are taken for those of other machines here. */
@Timeout(60)
class RemoteMachineTest {
  private static final Duration DEADLINE = Duration.ofSeconds(10);
  private static final NodeKey SERVER = TestKeys.expired();
  private static final NodeKey MOUNT = TestKeys.of("mount");

  private final KeyedServer server = new KeyedServer(SERVER);
  private final HostPort address = server.address();

  @AfterEach
  void close() {
    server.close();
  }

  private static NettyRpcClient client(
      Identity identity, NodeKey key, Predicate<KeyId> isServer, SslProvider engine) {
    return new NettyRpcClient(
        identity,
        ServerTrust.own(),
        null,
        new ClientTls(key, isServer),
        KeyedServer.remote(engine));
  }

  private static NettyRpcClient mount() {
    return client(Identity.client(), MOUNT, SERVER.id()::equals, SslProvider.JDK);
  }

  private Reply call(NettyRpcClient client, MessageKind kind, int payloadBytes) {
    Payload payload = Payload.of(ByteBuffer.allocate(payloadBytes));
    RpcClient.Outgoing message = new RpcClient.Outgoing(ByteBuffer.allocate(3), payload);
    return client.call(address, Lane.CONTROL, kind, message, DEADLINE).join();
  }

  private FsException refusal(NettyRpcClient client, MessageKind kind) {
    try {
      call(client, kind, 0).payload().close();
    } catch (CompletionException e) {
      return (FsException) Objects.requireNonNull(e.getCause());
    }
    throw new AssertionError(kind + " was answered");
  }

  @Test
  void theEngineThatShipsLoads() {
    OpenSsl.ensureAvailability();
    assertThat(TlsPolicy.PRODUCT.engine().get()).isEqualTo(SslProvider.OPENSSL);
  }

  @ParameterizedTest
  @CsvSource({"OPENSSL,OPENSSL", "OPENSSL,JDK", "JDK,OPENSSL", "JDK,JDK"})
  void rightKeysGetThroughThoughACertificateHasExpired(SslProvider here, SslProvider there) {
    server.know(MOUNT, new KeyHolder.Mount());
    server.start(here);
    try (NettyRpcClient client = client(Identity.client(), MOUNT, SERVER.id()::equals, there)) {
      Reply reply = call(client, MessageKind.BLOCK_PIECE, FrameLayout.PAYLOAD_BYTES_MAX);
      try (Payload payload = reply.payload()) {
        assertThat(payload.bytes()).isEqualTo(FrameLayout.PAYLOAD_BYTES_MAX);
      }
      assertThat(server.lastKey()).isEqualTo(MOUNT.id());
    }
  }

  @Test
  void aServerWithAnotherKeyIsNotEvenGreeted() {
    server.start(SslProvider.JDK);
    try (NettyRpcClient client =
        client(Identity.client(), MOUNT, MOUNT.id()::equals, SslProvider.JDK)) {
      FsException refusal = refusal(client, MessageKind.QUERY);
      assertThat(refusal.errno()).isEqualTo(Errno.EHOSTDOWN);
      assertThat(refusal)
          .hasMessageContaining(address.toString())
          .hasMessageContaining(
              "key " + SERVER.id() + ", which belongs to none of the cluster's servers");
    }
    await().atMost(5, SECONDS).until(() -> server.connections() == 0);
    assertThat(server.greeted()).isZero();
  }

  @Test
  void aClientWithoutAKeyStaysOnItsMachine() {
    server.start(SslProvider.JDK);
    try (NettyRpcClient client =
        new NettyRpcClient(
            Identity.client(),
            ServerTrust.own(),
            null,
            null,
            KeyedServer.remote(SslProvider.JDK))) {
      assertThatThrownBy(() -> call(client, MessageKind.QUERY, 0))
          .hasMessageContaining("EHOSTDOWN")
          .hasMessageContaining(address.toString())
          .hasMessageContaining("distfs token mount");
    }
  }

  @Test
  void aMountsKeyDoesNotMakeAServer() {
    server.know(MOUNT, new KeyHolder.Mount());
    server.start(SslProvider.JDK);
    try (NettyRpcClient client = mount()) {
      assertThat(refusal(client, MessageKind.RAFT))
          .hasMessageContaining("EACCES")
          .hasMessageContaining("key of a mount");
    }
    Identity pretended = Identity.server(KeyedServer.CLUSTER, new ServerId(2));
    try (NettyRpcClient client = client(pretended, MOUNT, SERVER.id()::equals, SslProvider.JDK)) {
      assertThat(refusal(client, MessageKind.RAFT))
          .hasMessageContaining("EPROTO")
          .hasMessageContaining("the key is that of a mount");
    }
    assertThat(server.lastKey()).isNull();
  }

  @Test
  void aServerReportsOnlyOfItself() {
    server.know(MOUNT, new KeyHolder.Server(KeyedServer.REPORTS));
    server.start(SslProvider.JDK);
    Identity own = Identity.server(KeyedServer.CLUSTER, KeyedServer.REPORTS);
    try (NettyRpcClient client = client(own, MOUNT, SERVER.id()::equals, SslProvider.JDK)) {
      call(client, MessageKind.SERVER_REPORT, 0).payload().close();
      assertThat(refusal(client, MessageKind.MUTATE)).hasMessageContaining("key of server 2");
    }
    server.know(MOUNT, new KeyHolder.Server(new ServerId(3)));
    Identity other = Identity.server(KeyedServer.CLUSTER, new ServerId(3));
    try (NettyRpcClient client = client(other, MOUNT, SERVER.id()::equals, SslProvider.JDK)) {
      assertThat(refusal(client, MessageKind.SERVER_REPORT))
          .hasMessageContaining("EACCES")
          .hasMessageContaining("SERVER_REPORT of server 2");
    }
  }

  @Test
  void aServerThatCannotCatchUpRefusesNoKeyForGood() {
    server.catchUpBy(() -> CompletableFuture.failedFuture(new NotLeaderException(null)));
    server.start(SslProvider.JDK);
    try (NettyRpcClient client = mount()) {
      assertThat(refusal(client, MessageKind.QUERY)).hasMessageContaining("EAGAIN");
      await().atMost(5, SECONDS).until(() -> server.connections() == 0);
    }
  }

  @Test
  void aKeyThatALaggingServerHadNotAppliedWorksAtTheNextAttempt() {
    server.catchUpBy(
        () -> CompletableFuture.runAsync(() -> server.know(MOUNT, new KeyHolder.Mount())));
    server.start(SslProvider.JDK);
    try (NettyRpcClient client = mount()) {
      assertThat(refusal(client, MessageKind.QUERY)).hasMessageContaining("EAGAIN");
      await().atMost(5, SECONDS).until(() -> server.connections() == 0);
      call(client, MessageKind.QUERY, 0).payload().close();
    }
  }

  @Test
  void aStrangerMayOnlyShowATokenAndIsNoneOnceItWasTaken() {
    server.start(SslProvider.JDK);
    try (NettyRpcClient client = mount()) {
      assertThat(refusal(client, MessageKind.QUERY))
          .hasMessageContaining("EACCES")
          .hasMessageContaining("token");
      await() // the connection ends with the refusal
          .atMost(5, SECONDS)
          .until(() -> server.connections() == 0);
      call(client, MessageKind.ENROLL, 0).payload().close();
      call(client, MessageKind.QUERY, 0).payload().close();
      assertThat(server.lastKey()).isEqualTo(MOUNT.id());
    }
  }

  @Test
  void aKeyThatIsRemovedEndsItsConnectionsWithinTwoSeconds() {
    server.know(MOUNT, new KeyHolder.Mount());
    server.start(SslProvider.JDK);
    try (NettyRpcClient client = mount()) {
      call(client, MessageKind.QUERY, 0).payload().close();
      assertThat(server.connections()).isEqualTo(1);
      server.forgetKeys();
      await().atMost(2, SECONDS).until(() -> server.connections() == 0);
    }
  }
}
