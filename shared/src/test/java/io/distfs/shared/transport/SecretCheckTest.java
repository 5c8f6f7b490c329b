package io.distfs.shared.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class SecretCheckTest {
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  private final HostPort address = FreePort.next();
  private final AtomicBoolean requiresProof = new AtomicBoolean(true);
  private final List<Boolean> lackedProof = new CopyOnWriteArrayList<>();

  @TempDir private Path data;

  private TransportServer server(OtherUsers otherUsers) {
    return TransportServer.bind(
        TransportServer.Settings.of(address, otherUsers)
            .with(new LocalAccess(data, requiresProof::get)),
        Identity.server(new ClusterId(new UUID(1, 2)), new ServerId(1)),
        Map.of(
            MessageKind.QUERY,
            (request, responder) -> {
              lackedProof.add(request.lacksProof());
              responder.reply(request.header(), request.payload());
            }));
  }

  private Path secret() {
    return data.resolve(LocalSecret.FILE_NAME);
  }

  private static NettyRpcClient client() {
    return new NettyRpcClient(Identity.client(), ServerTrust.own());
  }

  private void query(NettyRpcClient client) {
    RpcClient.Outgoing query = RpcClient.Outgoing.of(ByteBuffer.allocate(3));
    client.call(address, Lane.CONTROL, MessageKind.QUERY, query, DEADLINE).join();
  }

  private void query() {
    try (NettyRpcClient client = client()) {
      query(client);
    }
  }

  @Test
  void onlyAClientThatReadsTheSecretIsServed() throws IOException {
    try (TransportServer _ = server(OtherUsers.REFUSED)) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(secret())))
          .isEqualTo("rw-------");
      query();
      Files.write(secret(), new byte[32]);
      assertThatThrownBy(this::query).hasMessageContainingAll("refused", LocalSecret.FILE_NAME);
      Files.delete(secret());
      assertThatThrownBy(this::query).hasMessageContaining("refused");
    }
    assertThat(lackedProof).containsExactly(false);
  }

  @Test
  void clientThatOffersNoProofIsRefused() throws IOException {
    try (TransportServer _ = server(OtherUsers.REFUSED);
        Socket old = new Socket(address.host(), address.port())) {
      old.setSoTimeout((int) DEADLINE.toMillis());
      ByteBuffer hello = Hello.of(Identity.client()).encode();
      old.getOutputStream().write(RawFrames.of(FrameType.REQUEST, MessageKind.HELLO, 0, hello, 0));
      assertThat(new String(old.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1))
          .contains("older than 0.5.0");
    }
  }

  @Test
  void connectionWithoutProofLastsUntilOneIsRequired() throws IOException {
    requiresProof.set(false);
    try (TransportServer _ = server(OtherUsers.REFUSED);
        NettyRpcClient client = client()) {
      Files.delete(secret());
      query(client);
      requiresProof.set(true);
      assertThatThrownBy(() -> query(client)).hasMessageContaining("closed");
    }
    assertThat(lackedProof).containsExactly(true);
  }

  @Test
  void noProofIsNeededWhereOtherUsersAreAllowed() {
    try (TransportServer _ = server(OtherUsers.ALLOWED)) {
      query();
    }
    assertThat(secret()).doesNotExist();
    assertThat(lackedProof).containsExactly(false);
  }

  @Test
  void proofHoldsForOneChallengeAndOneServerAddress() {
    LocalSecret secret = new LocalSecret(data);
    InetSocketAddress real = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 7400);
    ByteBuffer challenge = secret.newChallenge();
    ByteBuffer proof = LocalSecret.prove(challenge, real);

    assertThat(new LocalSecret(data).accepts(proof, challenge, real)).isTrue();
    assertThat(secret.accepts(proof, secret.newChallenge(), real)).isFalse();
    for (InetSocketAddress relay :
        List.of(
            new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 7401),
            new InetSocketAddress(InetAddress.ofLiteral("127.0.0.2"), 7400))) {
      assertThat(secret.accepts(LocalSecret.prove(challenge, relay), challenge, real)).isFalse();
    }
  }
}
