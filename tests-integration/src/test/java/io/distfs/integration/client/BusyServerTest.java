package io.distfs.integration.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.AdminSession;
import io.distfs.integration.harness.Ports;
import io.distfs.server.EmbeddedServer;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.transport.ClientTls;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.ServerTrust;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command tells a busy server from a wrong address by whether it accepts connections. */
final class BusyServerTest {
  private static void askState(HostPort address) {
    try (AdminClient client = new AdminClient(List.of(address))) {
      client.clusterState();
    }
  }

  @Test
  void commandWaitsForAServerThatAcceptsButRespondsLate(@TempDir Path folder) throws IOException {
    HostPort address = new HostPort("127.0.0.1", Ports.free(1).getFirst());
    CompletableFuture<Void> command;
    CompletableFuture<Void> status;
    try (var _ =
        new ServerSocket(address.port(), 100, InetAddress.getAllByName(address.host())[0])) {
      command = CompletableFuture.runAsync(() -> new AdminSession(List.of(address), "t").close());
      status = CompletableFuture.runAsync(() -> askState(address), Thread::startVirtualThread);
      // Longer than a command waits where nothing listens.
      assertThatThrownBy(() -> command.get(8, TimeUnit.SECONDS))
          .isInstanceOf(TimeoutException.class);
      assertThat(status).isNotDone();
    }
    assertThat(status)
        .failsWithin(Duration.ofMinutes(1))
        .withThrowableThat()
        .withMessageContaining("no server responds");
    try (var _ = EmbeddedServer.start(folder, address, _ -> {})) {
      assertThat(command).succeedsWithin(Duration.ofMinutes(1));
    }
  }

  /** The address is never contacted, because the key never loads. */
  @Test
  void commandDoesNotBlameTheServerWhileItLoadsItsOwnKey() {
    List<HostPort> remote = List.of(new HostPort("192.0.2.1", HostPort.DEFAULT_PORT));
    var key = new CompletableFuture<ClientTls>();
    try (var rpc = new NettyRpcClient(Identity.client(), ServerTrust.own(), key::join)) {
      CompletableFuture<Void> command =
          CompletableFuture.runAsync(
              () -> new AdminSession(rpc, remote, "t", UnaryOperator.identity()).close(),
              Thread::startVirtualThread);
      try {
        assertThatThrownBy(() -> command.get(8, TimeUnit.SECONDS))
            .isInstanceOf(TimeoutException.class);
      } finally {
        key.completeExceptionally(new FsException(Errno.EACCES, "unreadable key"));
      }

      // Well before the operation deadline.
      assertThat(command)
          .failsWithin(Duration.ofSeconds(15))
          .withThrowableThat()
          .withMessageContaining("unreadable key");
    }
  }
}
