package io.distfs.shared.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.libc.Accounts;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Another user listens on a server's port and says HELLO as it would. Only root can make itself
 * another user.
 */
@Timeout(60)
class ServerTrustTest {
  private static final int NOBODY = 65534;
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  /** Of the calling thread alone: whose its sockets are. */
  @SuppressWarnings("restricted") // int setfsuid(uid_t)
  private static final MethodHandle SETFSUID =
      Linker.nativeLinker()
          .downcallHandle(
              Linker.nativeLinker().defaultLookup().findOrThrow("setfsuid"),
              FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));

  private final HostPort address = FreePort.next();

  @BeforeEach
  void beRoot() {
    assertThat(Accounts.own()).as("needs root").isEqualTo(Accounts.ROOT);
  }

  private void ask(ServerTrust trust) {
    try (NettyRpcClient client = new NettyRpcClient(Identity.client(), trust)) {
      RpcClient.Outgoing question = RpcClient.Outgoing.of(ByteBuffer.allocate(3));
      client.call(address, Lane.CONTROL, MessageKind.QUERY, question, DEADLINE).join();
    }
  }

  /** Listens from now on; the result is whether anybody who was answered went on to ask. */
  private FutureTask<Boolean> impostor() throws Exception {
    FutureTask<ServerSocket> listening = new FutureTask<>(this::listen);
    FutureTask<Boolean> asked = new FutureTask<>(() -> isAsked(listening.get()));
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              listening.run();
              asked.run();
            });
    ServerSocket _ = listening.get();
    return asked;
  }

  private ServerSocket listen() throws IOException {
    try {
      int _ = (int) SETFSUID.invokeExact(NOBODY);
    } catch (Throwable e) {
      throw new AssertionError(e);
    }
    return new ServerSocket(address.port(), 1, InetAddress.getByName(address.host()));
  }

  private static boolean isAsked(ServerSocket listening) throws IOException {
    try (listening;
        Socket client = listening.accept()) {
      int hello = FrameLayout.FIXED_BYTES + Hello.BYTES;
      assertThat(client.getInputStream().readNBytes(hello)).hasSize(hello);
      client.getOutputStream().write(helloReply());
      return client.getInputStream().read() >= 0;
    }
  }

  private static byte[] helloReply() {
    Identity server = Identity.server(new ClusterId(new UUID(1, 2)), new ServerId(1));
    return RawFrames.of(FrameType.REPLY_OK, MessageKind.HELLO, 0, Hello.of(server).encode(), 0);
  }

  @Test
  void anotherUsersServerIsToldNothing() throws Exception {
    FutureTask<Boolean> asked = impostor();
    assertThatThrownBy(() -> ask(ServerTrust.user("distfs")))
        .hasMessageContaining("user 65534")
        .hasMessageContaining("server-user: 65534");
    assertThat(asked.get()).isFalse();
  }

  @Test
  void aServerBelievesRootAndItsOwnUserOnly() throws Exception {
    FutureTask<Boolean> asked = impostor();
    assertThatThrownBy(() -> ask(ServerTrust.own())).hasMessageContaining("user 65534");
    assertThat(asked.get()).isFalse();
  }

  @Test
  void whoIsNamedIsBelieved() throws Exception {
    for (String name : new String[] {"nobody", "65534"}) {
      FutureTask<Boolean> asked = impostor();
      assertThatThrownBy(() -> ask(ServerTrust.user(name))).isNotNull();
      assertThat(asked.get()).as(name).isTrue();
    }
  }
}
