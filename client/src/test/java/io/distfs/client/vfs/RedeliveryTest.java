package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HurriedClock;
import io.distfs.client.lease.LeasingCluster;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Query;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A file that runs out of space after its close is completed when space returns. */
class RedeliveryTest {
  private static final byte[] BYTES = TestClient.random(1, Extent.BLOCK_BYTES_MAX + 200_000);
  private static final Duration LONG = Duration.ofMinutes(1);

  @TempDir private Path rescue;
  private final LeasingCluster cluster = new LeasingCluster(1);
  private final HurriedClock clock = new HurriedClock();
  private TestClient client;

  @BeforeEach
  void lease() {
    cluster.letsWrite = true;
    cluster.spareBytes(1L << 40);
    client = new TestClient(cluster, List.of(rescue), clock);
    client.takeLeases(_ -> {});
    clock.run(0);
    Stream.of("junk", "f", "g").map(client::create).forEach(client.vfs::release);
    client.vfs.syncAll();
  }

  @AfterEach
  void close() {
    clock.run(1);
    client.close();
  }

  /** Writes and closes the files, and only then lets their uploads find the cluster full. */
  private void closeAndFill(int flags, String... names) {
    closeAndFill(flags, () -> {}, names);
  }

  private void closeAndFill(int flags, Runnable afterClose, String... names) {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    cluster.faults =
        message -> {
          if (message instanceof Query.RoomFor) {
            closed.join();
          }
          return FakeCluster.Fault.NONE;
        };
    List<Vfs.OpenFile> files =
        Stream.of(names)
            .map(name -> client.vfs.open(client.lookup(name).inode(), flags, Credentials.ROOT))
            .toList();
    files.forEach(file -> client.write(file, 0, BYTES));
    files.forEach(client.vfs::flush);
    files.forEach(client.vfs::release);
    afterClose.run();
    cluster.spareBytes(0);
    closed.complete(null);
    for (Vfs.OpenFile file : files) {
      await().atMost(LONG).until(() -> client.vfs.getAttributes(file.inode()).size() == 0);
    }
  }

  private void freeSpaceAndAwait(String name) {
    InodeId inode = client.lookup(name).inode();
    cluster.spareBytes(1L << 40);
    clock.run(5);
    await().atMost(LONG).until(() -> cluster.attributes(inode).size() == BYTES.length);
    clock.run(1);
    TestClient.assertReadElsewhere(cluster, name, BYTES);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1 | TestClient.APPEND})
  void removalIsNotBlockedAndTheFileArrives(int flags) {
    closeAndFill(flags, "f");
    Runnable remove = () -> client.vfs.unlink(InodeId.ROOT, FileName.of("junk"), Credentials.ROOT);

    TestClient.assertErrno(Errno.ENOSPC, remove::run);
    remove.run();

    freeSpaceAndAwait("f");
    assertThat(client.read(client.open("f"), 0, BYTES.length + 1)).isEqualTo(BYTES);
  }

  @Test
  @Timeout(120)
  void aHeldRenameIsKeptAndTheFileArrivesUnderItsNewName() {
    assertThat(client.names(InodeId.ROOT)).doesNotContain("final");
    closeAndFill(
        1,
        () ->
            client.vfs.rename(
                InodeId.ROOT,
                FileName.of("f"),
                InodeId.ROOT,
                FileName.of("final"),
                0,
                Credentials.ROOT),
        "f");

    TestClient.assertErrno(
        Errno.ENOSPC, () -> client.vfs.unlink(InodeId.ROOT, FileName.of("junk"), Credentials.ROOT));
    freeSpaceAndAwait("final");
  }

  @Test
  void fileThatAnotherClientHasWrittenIsLeftAlone() {
    closeAndFill(1, "f", "g");
    byte[] newer = {1, 2, 3};
    try (TestClient other = new TestClient(cluster)) {
      other.takeLeases(_ -> {});
      Vfs.OpenFile file = other.append("f");
      other.write(file, 0, newer);
      other.vfs.release(file);
      other.vfs.syncAll();

      freeSpaceAndAwait("g");
    }

    TestClient.assertReadElsewhere(cluster, "f", newer);
  }
}
