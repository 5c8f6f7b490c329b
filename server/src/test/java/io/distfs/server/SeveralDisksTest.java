package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.server.assembly.LiveSettings;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.DiskRequest;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.message.BlockRead;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.transport.AdminCall;
import io.distfs.shared.transport.Lane;
import io.distfs.shared.transport.MessageKind;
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
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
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
  @AutoClose private InProcessCluster cluster;
  private TestClient client;
  private final byte[] content = new byte[BLOCKS * BLOCK_BYTES];
  private final BlockRead[] ranges = new BlockRead[BLOCKS];

  @BeforeEach
  void start() throws IOException {
    for (String disk : List.of("a1", "b1", "a2", "b2")) {
      Files.createDirectory(folder.resolve(disk));
    }
    cluster = new InProcessCluster(folder).smallDisks().sessionTimeout(PATIENCE).patience(PATIENCE);
    cluster.live(this::withTwoDisks).format(2, 2).startAll();
    client = cluster.newClient();
    eventually(
        () ->
            assertThat(state().reports())
                .hasSize(2)
                .allMatch(member -> member.report().totalBytes() > 64 << 20));
    client.open();
  }

  private LiveSettings withTwoDisks(ServerId id) {
    List<Path> disks = List.of(folder.resolve("a" + id), folder.resolve("b" + id));
    return new LiveSettings(PATIENCE, "", Duration.ZERO, disks);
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
        MaintenanceCodec.DISK_REQUEST.encode(
            new DiskRequest(DiskRequest.Action.DRAIN, BOTH.getFirst(), disk.toString()));
    assertThatThrownBy(
            () ->
                client.call(
                    cluster.addresses().getFirst(),
                    Lane.CONTROL,
                    MessageKind.DISK_ADMIN,
                    RpcClient.Outgoing.of(drain.duplicate())))
        .hasMessageContaining("admin socket only");
    eventually(
        () ->
            assertThat(
                    MaintenanceCodec.PROGRESS
                        .decode(
                            AdminCall.ask(
                                cluster.data(BOTH.getFirst()).resolve("admin"),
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
                  .writeBlock(block, bytes, cluster.addresses().getFirst(), List.of(BOTH.getLast()))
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
          client.readVector(
              cluster.addresses().getFirst(), Arrays.copyOfRange(ranges, done, BLOCKS));
      try (Payload payload = reply.payload()) {
        Stream.of(payload.views()).forEach(all::put);
      }
      done += VectorReadCodec.REPLY.decode(reply.header()).parts().size();
    }
    return all.array();
  }

  private ClusterState state() {
    return client.cluster(cluster.address(cluster.leader()));
  }

  private void awaitMetric(String line) {
    eventually(
        () ->
            assertThat(cluster.running().values())
                .anyMatch(server -> server.metrics().scrape().contains(line)));
  }

  private static void eventually(Runnable assertion) {
    await().atMost(PATIENCE).ignoreException(FsException.class).untilAsserted(assertion::run);
  }
}
