package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.vfs.ClientSettings;
import io.distfs.client.vfs.DistfsClient;
import io.distfs.integration.harness.Ports;
import io.distfs.server.EmbeddedServer;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.inspect.Traffic;
import io.distfs.shared.inspect.WriteMode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A mount's monitoring runs until after its client has closed. */
final class ClosedClientTest {
  @TempDir private Path folder;

  @Test
  void probeOfAClosedClientHasNoSessionAndReportsNothing() {
    HostPort address = HostPort.parse("127.0.0.1:" + Ports.free(1).getFirst());
    try (EmbeddedServer server = EmbeddedServer.start(folder.resolve("data"), address, _ -> {})) {
      DistfsClient.Monitored client =
          DistfsClient.connectMonitored(
              ClientSettings.defaults(List.of(server.address()), "test"),
              Duration.ofMinutes(1),
              _ -> {});
      assertThat(client.probe().hasSession()).isTrue();

      client.vfs().close();

      assertThat(client.probe().report(Traffic.NONE, new WriteMode(false, "test")).join())
          .isEmpty();
      assertThat(client.probe().hasSession()).isFalse();
    }
  }
}
