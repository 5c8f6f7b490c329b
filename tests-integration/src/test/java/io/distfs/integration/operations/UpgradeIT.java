package io.distfs.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.admin.AdminClient;
import io.distfs.client.vfs.ClientSettings;
import io.distfs.client.vfs.DistfsClient;
import io.distfs.client.vfs.Vfs;
import io.distfs.integration.harness.Ports;
import io.distfs.rules.row.Level;
import io.distfs.server.EmbeddedServer;
import io.distfs.server.cluster.Formatter;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.LevelPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code distfs upgrade} does, with a server whose folder is of the previous release. */
class UpgradeIT {
  private static final Duration SOON = Duration.ofSeconds(30);

  @TempDir private Path folder;

  @Test
  void levelWaitsForALocalClientWithoutProofUnlessForced() throws IOException {
    HostPort address = new HostPort("127.0.0.1", Ports.free(1).getFirst());
    ClusterMap map = Formatter.newCluster(List.of(address), 1, Instant.now());
    Formatter.format(folder, map, Level.SCALE, new ServerId(1));
    Path secret = folder.resolve("local-secret");
    Path hidden = folder.resolve("hidden");
    try (EmbeddedServer _ = EmbeddedServer.start(folder, address, failure -> {});
        AdminClient client = new AdminClient(List.of(address));
        Vfs _ = connect(address, "current")) {
      Files.move(secret, hidden);
      try (Vfs _ = connect(address, "confined")) {
        Files.move(hidden, secret);
        Awaitility.await()
            .atMost(SOON)
            .untilAsserted(
                () ->
                    assertThatThrownBy(() -> client.upgrade(true))
                        .hasMessageContainingAll("confined", "--force")
                        .hasMessageNotContaining("current"));
        assertThat(client.clusterState().local().level()).isEqualTo(Level.SCALE);

        assertThat(client.forceUpgrade().level()).isEqualTo(Level.HIGHEST);
        Awaitility.await()
            .atMost(SOON)
            .until(() -> client.clusterState().local().level() == Level.HIGHEST);
      }
    }
  }

  private static Vfs connect(HostPort server, String name) {
    return DistfsClient.connect(ClientSettings.defaults(List.of(server), name));
  }

  @Test
  void newFunctionsBeginAfterADayOrNowAndThereIsNothingMoreToBegin() {
    HostPort address = new HostPort("127.0.0.1", Ports.free(1).getFirst());
    ClusterMap map = Formatter.newCluster(List.of(address), 1, Instant.now());
    Formatter.format(folder, map, Level.SCALE, new ServerId(1));
    try (EmbeddedServer _ = EmbeddedServer.start(folder, address, failure -> {});
        AdminClient client = new AdminClient(List.of(address))) {
      LevelPlan tomorrow = client.upgrade(false);
      assertThat(tomorrow.level()).isEqualTo(Level.HIGHEST);
      assertThat(tomorrow.beginsSeconds())
          .isGreaterThan(Instant.now().plus(Duration.ofHours(23)).getEpochSecond());
      assertThat(client.clusterState().local().plan()).isEqualTo(tomorrow);
      assertThat(client.clusterState().local().level()).isEqualTo(Level.SCALE);
      assertThat(client.upgrade(true).level()).isEqualTo(Level.HIGHEST);
      Awaitility.await()
          .atMost(SOON)
          .until(() -> client.clusterState().local().level() == Level.HIGHEST);
      assertThat(client.upgrade(false)).isEqualTo(new LevelPlan(Level.HIGHEST, 0));
    }
  }
}
