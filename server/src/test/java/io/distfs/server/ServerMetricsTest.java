package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.Formatter;
import io.distfs.server.store.StoreSettings;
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
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.transport.FreePort;
import io.distfs.shared.transport.OtherUsers;
import java.nio.ByteBuffer;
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
    try (ServerAssembly server =
            ServerAssembly.start(
                new ServerSettings(
                    data,
                    address,
                    64 << 20,
                    16 << 20,
                    StoreSettings.DEFAULT,
                    Duration.ofMinutes(2),
                    OtherUsers.REFUSED),
                _ -> {});
        TestClient client = new TestClient(List.of(address))) {
      client.open();
      server.blocksOpened().join();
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
}
