package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyHolder;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.NodeKey;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AdminAnswer;
import io.distfs.shared.message.AdminRequest;
import io.distfs.shared.message.EnrolReply;
import io.distfs.shared.message.EnrolRequest;
import io.distfs.shared.message.IssuedToken;
import io.distfs.shared.message.KeyedServer;
import io.distfs.shared.message.KnownKey;
import io.distfs.shared.message.ServerWish;
import io.distfs.shared.transport.FreePort;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.transport.ServerTrust;
import io.distfs.shared.wire.AdminCodec;
import io.distfs.shared.wire.EnrolCodec;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three servers, one of which has a key: tokens, and the keys of machines that show them. */
class AccessTest {
  private static final Duration SOON = Duration.ofSeconds(30);

  @AutoClose private InProcessCluster cluster;

  @AutoClose
  private final NettyRpcClient rpc = new NettyRpcClient(Identity.tool(), ServerTrust.everybody());

  private KeyId serversKey = key(0);

  @BeforeEach
  void start(@TempDir Path folder) {
    cluster = new InProcessCluster(folder).format(3, 0);
    serversKey = NodeKey.loadOrMake(cluster.data(new ServerId(2)).resolve("key.p12")).id();
    cluster.startAll();
  }

  private static KeyId key(int number) {
    return new KeyId(Token.sha256(ByteString.of("key " + number)));
  }

  private AdminAnswer ask(AdminRequest request) {
    return administrator().ask(request);
  }

  private Administrator administrator() {
    return new Administrator(cluster.ids().stream().map(cluster::data).toList());
  }

  private Token token(Token.Role role, long seconds, int uses) {
    return administrator().token(role, seconds, uses);
  }

  private EnrolReply enrol(HostPort server, Token token, int key) {
    return enrol(server, EnrolRequest.of(token, "host\u001b[31m").ofKey(key(key)));
  }

  private EnrolReply enrol(HostPort server, EnrolRequest request) {
    try {
      Reply reply =
          rpc.call(
                  server,
                  Lane.CONTROL,
                  MessageKind.ENROLL,
                  RpcClient.Outgoing.of(EnrolCodec.REQUEST.encode(request)),
                  SOON)
              .join();
      reply.payload().close();
      return EnrolCodec.REPLY.decode(reply.header());
    } catch (CompletionException e) {
      throw e.getCause() instanceof FsException refused ? refused : e;
    }
  }

  @Test
  void machineEnrolsAtAnyServerAndIsKnownByItsKey() {
    Token token = token(Token.Role.MOUNT, 3600, IssuedToken.ANY_NUMBER);
    KeyedServer reachable =
        new KeyedServer(new ServerId(2), cluster.addresses().get(1), serversKey);
    assertThat(token.servers())
        .containsExactly(Token.Server.of(reachable.address(), reachable.key()));
    try (TestClient client = new TestClient(cluster.addresses())) {
      Awaitility.await()
          .atMost(SOON)
          .untilAsserted(
              () ->
                  assertThat(cluster.addresses())
                      .allSatisfy(
                          server ->
                              assertThat(client.cluster(server).local().keyed())
                                  .containsExactly(reachable)));
    }
    EnrolReply welcome = new EnrolReply(cluster.map().cluster(), List.of(reachable));
    for (int i = 0; i < cluster.addresses().size(); i++) {
      assertThat(enrol(cluster.addresses().get(i), token, i + 1)).isEqualTo(welcome);
    }
    List<KnownKey> keys = ((AdminAnswer.Keys) ask(new AdminRequest.ListKeys(0))).keys();
    assertThat(keys).extracting(KnownKey::key).containsExactly(serversKey, key(1), key(2), key(3));
    assertThat(keys.get(1).holder()).isEqualTo(new KeyHolder.Mount());
    assertThat(keys.get(1).machine()).isEqualTo("host??31m");
    assertThat(ask(new AdminRequest.RemoveKey(keys.get(1).number())))
        .isEqualTo(new AdminAnswer.Done());
    assertThat(((AdminAnswer.Keys) ask(new AdminRequest.ListKeys(1))).keys())
        .extracting(KnownKey::key)
        .containsExactly(key(2), key(3));
  }

  @Test
  void auditLogHasEachActionOnceAndSurvivesARestart() {
    Token token = token(Token.Role.MOUNT, 3600, 2);
    cluster.addresses().forEach(server -> enrol(server, token, 1));
    ask(new AdminRequest.RevokeToken(token.number()));
    ask(new AdminRequest.RemoveKey(2));

    cluster.ids().forEach(cluster::stop);
    cluster.startAll();

    assertThat(((AdminAnswer.Audit) ask(new AdminRequest.ListAudit(1))).entries())
        .map(entry -> entry.action() + ": " + entry.detail())
        .containsExactly(
            "token-create: token 1 for a mount, valid for 1h, uses: 2",
            "key-add: key 2 for a mount on host??31m, by token 1",
            "token-revoke: token 1",
            "key-remove: key 2 of host??31m");
  }

  @Test
  void whoIsRefusedIsToldTheRemedy() {
    Token once = token(Token.Role.MOUNT, 3600, 1);
    HostPort any = cluster.addresses().getFirst();
    assertThat(enrol(any, once, 1).servers()).hasSize(1);
    requireRefused(any, once, "has no uses left: 'distfs token mount' creates a new one");
    Token brief = token(Token.Role.MOUNT, 1, 1);
    Awaitility.await()
        .atMost(SOON)
        .until(
            () -> {
              AdminAnswer.Tokens all = (AdminAnswer.Tokens) ask(new AdminRequest.ListTokens());
              return all.tokens().getLast().hasEnded(all.now());
            });
    requireRefused(any, brief, "expired just now by the cluster's clock");
    requireRefused(any, token(Token.Role.SERVER, 60, 1), "this token is for servers");
    assertThat(ask(new AdminRequest.RevokeToken(once.number()))).isEqualTo(new AdminAnswer.Done());
    requireRefused(any, once, "this token is unknown or revoked");
    assertThatThrownBy(() -> ask(new AdminRequest.RevokeToken(99)))
        .hasMessageContaining("there is no token 99");
    assertThatThrownBy(() -> ask(new AdminRequest.RemoveKey(99)))
        .hasMessageContaining("there is no key 99");
  }

  /** Else the leader would first connect to the address that the mount names. */
  @Test
  void keyOfAMountDoesNotStandInForAServerToken() {
    Token token = token(Token.Role.MOUNT, 600, 5);
    enrol(cluster.addresses().getFirst(), token, 1);
    HostPort closed = FreePort.next();
    ServerWish wish = new ServerWish(new UUID(9, 9), null, closed, closed, 99, null, false, null);
    assertThatThrownBy(
            () ->
                enrol(
                    cluster.addresses().getFirst(),
                    EnrolRequest.of(token, "host", wish).ofKey(key(1))))
        .hasMessageContaining("this token is for mounts");
  }

  private void requireRefused(HostPort server, Token token, String why) {
    assertThatThrownBy(() -> enrol(server, token, 9))
        .isInstanceOf(FsException.class)
        .hasMessageContaining(why);
  }

  /** Whoever gets to the port of this machine, a container or a forwarded one, is not root here. */
  @Test
  void keysAreNotChangedOverTheNetwork() {
    assertThat(ask(new AdminRequest.ListTokens())).isInstanceOf(AdminAnswer.Tokens.class);
    CompletableFuture<Reply> call =
        rpc.call(
            cluster.addresses().getFirst(),
            Lane.CONTROL,
            MessageKind.ADMIN,
            RpcClient.Outgoing.of(AdminCodec.REQUEST.encode(new AdminRequest.ListTokens())),
            SOON);
    assertThatThrownBy(call::join).hasMessageContaining("over the admin socket only");
  }
}
