package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.server.cluster.Formatter;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.transport.FreePort;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader's metrics follow the filesystem. */
class ServerMetricsTest {
  @Test
  void scrapeCountsFilesSessionsAndDataServices(@TempDir Path data) {
    HostPort address = FreePort.next();
    Formatter.format(
        data, Formatter.newCluster(List.of(address), 1, Instant.now()), new ServerId(1));
    try (ServerAssembly server = ServerAssembly.start(ServerSettings.of(data, address), _ -> {});
        TestClient client = new TestClient(List.of(address))) {
      client.open();
      client.create("file");
      List<Mutation> changes =
          List.of(
              new Mutation.ChangeSettings(
                  SettingsOwner.of(InodeId.ROOT), Map.of(Setting.QUOTA_FILES, 1L)),
              new Mutation.TakeSnapshot(InodeId.ROOT, FileName.of("first")));
      changes.forEach(
          change ->
              await()
                  .atMost(Duration.ofMinutes(1))
                  .until(() -> client.mutate(change).errno() == Errno.OK));
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(
              () ->
                  assertThat(server.metrics().scrape().lines())
                      .contains(
                          "distfs_inodes 2.0",
                          "distfs_sessions 1.0",
                          "distfs_snapshots 1.0",
                          "distfs_quotas{state=\"full\"} 1.0",
                          "distfs_saved_bytes{method=\"dedup\"} 0.0"));
    }
  }
}
