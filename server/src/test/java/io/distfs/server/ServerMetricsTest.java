package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.server.assembly.LiveSettings;
import io.distfs.shared.checksum.Crc32c;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.BlockEncoding;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Checksums;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader's metrics follow the filesystem. */
class ServerMetricsTest {
  @Test
  void scrapeCountsFilesSessionsAndDataServices(@TempDir Path folder) {
    try (InProcessCluster cluster = new InProcessCluster(folder)) {
      cluster.smallDisks().sessionTimeout(Duration.ofMinutes(2)).format(1, 1).startAll();
      ServerAssembly server = cluster.server(cluster.leader());
      HostPort address = cluster.addresses().getFirst();
      TestClient client = cluster.newClient();
      client.open();
      InodeId file = client.create("file");
      byte[] bytes = new byte[1 << 20];
      int checksum =
          new Crc32c().ofChecksums(Checksums.wrap(new Crc32c().units(ByteBuffer.wrap(bytes))));
      for (long offset : List.of(0, bytes.length)) {
        BlockId block = client.grantBlock();
        BlockInfo info =
            new BlockInfo(
                block,
                bytes.length,
                checksum,
                client.writeBlock(block, bytes, address, List.of()).forced(),
                1,
                new BlockEncoding(BlockEncoding.Codec.NONE, 0, List.of(), true));
        client.mutate(
            new Mutation.WriteData(
                file,
                List.of(new Extent(offset, bytes.length, block, 0)),
                List.of(info),
                Timestamp.EPOCH));
      }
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
                          "distfs_saved_bytes{method=\"dedup\"} 1048576.0"));
    }
  }

  /** In real time, because some tasks call JRaft and RocksDB. */
  @Test
  void everyTaskRunsOnALeader(@TempDir Path folder) {
    Duration patience = Duration.ofMinutes(2);
    LiveSettings live = new LiveSettings(Duration.ofHours(1), "rack", Duration.ofSeconds(2));
    try (InProcessCluster cluster = new InProcessCluster(folder)) {
      cluster.smallDisks().sessionTimeout(patience).live(_ -> live).format(1, 1).startAll();
      Metrics metrics = cluster.server(cluster.leader()).metrics();
      Polling.untilAsserted(
          patience,
          () ->
              assertThat(
                      metrics
                          .scrape()
                          .lines()
                          .filter(line -> line.startsWith("distfs_task_last_success")))
                  .hasSizeGreaterThan(40)
                  .noneMatch(line -> line.endsWith(" 0.0")));
    }
  }
}
