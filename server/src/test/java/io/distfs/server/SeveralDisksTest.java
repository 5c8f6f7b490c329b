package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.server.assembly.LiveSettings;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.Formatter;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.DiskRequest;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.transport.AdminCall;
import io.distfs.shared.transport.FreePort;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.OtherUsers;
import io.distfs.shared.transport.Payload;
import io.distfs.shared.transport.Reply;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.MaintenanceCodec;
import io.distfs.shared.wire.VectorReadCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two servers in one process with two disks each, and two replicas. */
class SeveralDisksTest {
  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final List<ServerId> BOTH = List.of(new ServerId(1), new ServerId(2));
  private static final int BLOCKS = 24;
  private static final int BLOCK_BYTES = 4096;

  @TempDir private Path folder;
  private final List<HostPort> addresses = Stream.generate(FreePort::next).limit(2).toList();
  private final Map<ServerId, ServerAssembly> running = new TreeMap<>();
  private final TestClient client = new TestClient(addresses);
  private final byte[] content = new byte[BLOCKS * BLOCK_BYTES];
  private final BlockRead[] ranges = new BlockRead[BLOCKS];

  @BeforeEach
  void start() throws IOException {
    ClusterMap map = Formatter.newCluster(addresses, 2, Instant.EPOCH);
    for (ServerInfo server : map.servers()) {
      Path data = folder.resolve("data" + server.id());
      Formatter.format(data, map, server.id());
      LiveSettings live =
          new LiveSettings(
              PATIENCE,
              "",
              Duration.ZERO,
              List.of(
                  Files.createDirectory(folder.resolve("a" + server.id())),
                  Files.createDirectory(folder.resolve("b" + server.id()))));
      ServerSettings settings =
          new ServerSettings(
              data,
              server.address(),
              64 << 20,
              16 << 20,
              StoreSettings.DEFAULT,
              PATIENCE,
              OtherUsers.REFUSED);
      running.put(server.id(), ServerAssembly.start(settings.withLive(() -> live), _ -> {}));
    }
    eventually(
        () ->
            assertThat(state().reports())
                .hasSize(2)
                .allMatch(member -> member.report().totalBytes() > 64 << 20));
    client.open();
  }

  @AfterEach
  void stop() {
    client.close();
    running.values().forEach(ServerAssembly::close);
  }

  @Test
  void lostDiskIsRestoredOnTheOtherThenReturnsAndIsDrained() throws IOException {
    write();
    assertThat(readFromFirstServer()).isEqualTo(content);

    Path disk = folder.resolve("a1");
    Path away = Files.move(disk, folder.resolve("away"));
    awaitMetric("distfs_health_check{code=\"DISK_MISSING\",severity=\"warning\"} 1");
    eventually(() -> assertThat(readFromFirstServer()).isEqualTo(content));

    Files.move(away, disk);
    awaitMetric("distfs_disks{state=\"ok\"} 4");
    eventually(
        () -> assertThat(state().reports()).allMatch(member -> member.report().blocks() == BLOCKS));

    ByteBuffer drain =
        MaintenanceCodec.encodeDiskRequest(
            new DiskRequest(DiskRequest.Action.DRAIN, BOTH.getFirst(), disk.toString()));
    assertThatThrownBy(
            () ->
                client.call(
                    addresses.getFirst(),
                    Lane.CONTROL,
                    MessageKind.DISK_ADMIN,
                    RpcClient.Outgoing.of(drain.duplicate())))
        .hasMessageContaining("admin socket only");
    eventually(
        () ->
            assertThat(
                    MaintenanceCodec.decodeProgress(
                            AdminCall.ask(
                                folder.resolve("data1/admin"),
                                MessageKind.DISK_ADMIN,
                                drain.duplicate(),
                                PATIENCE))
                        .state())
                .isEqualTo(JobProgress.State.DONE));
    assertThat(readFromFirstServer()).isEqualTo(content);
  }

  private void write() {
    new SplittableRandom(1).nextBytes(content);
    for (int i = 0; i < BLOCKS; i++) {
      byte[] bytes = Arrays.copyOfRange(content, i * BLOCK_BYTES, (i + 1) * BLOCK_BYTES);
      BlockId block = client.grantBlock();
      assertThat(
              client
                  .writeBlock(block, bytes, addresses.getFirst(), List.of(BOTH.getLast()))
                  .failed())
          .isEmpty();
      assertThat(client.commit(client.create("file" + i), block, bytes, BOTH, 2).errno())
          .isEqualTo(Errno.OK);
      ranges[i] = new BlockRead(block, 0, BLOCK_BYTES);
    }
  }

  private byte[] readFromFirstServer() {
    ByteBuffer all = ByteBuffer.allocate(content.length);
    for (int done = 0; done < BLOCKS; ) {
      Reply reply =
          client.readVector(addresses.getFirst(), Arrays.copyOfRange(ranges, done, BLOCKS));
      try (Payload payload = reply.payload()) {
        Stream.of(payload.views()).forEach(all::put);
      }
      done += VectorReadCodec.decodeReply(reply.header()).parts().size();
    }
    return all.array();
  }

  private ClusterState state() {
    return client.cluster(addresses.get(RunningServers.leader(running).value() - 1));
  }

  private void awaitMetric(String line) {
    eventually(
        () ->
            assertThat(running.values())
                .anyMatch(server -> server.metrics().scrape().contains(line)));
  }

  private static void eventually(Runnable assertion) {
    await().atMost(PATIENCE).ignoreException(FsException.class).untilAsserted(assertion::run);
  }
}
