package io.distfs.integration.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.AdminSession;
import io.distfs.integration.harness.Ports;
import io.distfs.server.EmbeddedServer;
import io.distfs.shared.cluster.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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
}
