package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HurriedClock;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Query;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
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
  private final FakeCluster cluster = new FakeCluster(1);
  private final HurriedClock clock = new HurriedClock();
  private TestClient client;
  private TestDaemon daemon;

  @BeforeEach
  void lease() {
    cluster.spareBytes(1L << 40);
    daemon = new TestDaemon(cluster, clock, rescue);
    client = new TestClient(daemon.vfs);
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

  private List<Path> rescued(String suffix) {
    try (Stream<Path> all = Files.walk(rescue)) {
      return all.filter(path -> path.toString().endsWith(suffix)).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void removeJunk() {
    client.vfs.unlink(InodeId.ROOT, FileName.of("junk"), Credentials.ROOT);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1 | TestClient.APPEND})
  void removalIsNotBlockedAndTheFileArrives(int flags) {
    closeAndFill(flags, "f");

    TestClient.assertErrno(Errno.ENOSPC, this::removeJunk);
    removeJunk();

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

    TestClient.assertErrno(Errno.ENOSPC, this::removeJunk);
    freeSpaceAndAwait("final");
  }

  @Test
  void aSymlinkThatTheOwnerPutsInPlaceOfTheRescuedFileIsNotFollowed() throws IOException {
    closeAndFill(1, "f");
    List<Path> copies =
        await()
            .atMost(LONG)
            .ignoreException(UncheckedIOException.class) // a draft was renamed during the walk
            .until(
                () -> rescued("/f"),
                found -> !found.isEmpty() && rescued("+pending").size() == found.size());
    Path secret = Files.write(rescue.resolve("secret"), new byte[BYTES.length]);

    for (Path copy : copies) {
      Files.delete(copy);
      Files.createSymbolicLink(copy, secret);
    }

    freeSpaceAndAwait("f");
  }

  @Test
  void fileThatAnotherClientHasWrittenIsLeftAlone() {
    closeAndFill(1, "f", "g");
    byte[] newer = {1, 2, 3};
    try (TestClient other = new TestClient(cluster)) {
      Vfs.OpenFile file = other.append("f");
      other.write(file, 0, newer);
      other.vfs.release(file);
      other.vfs.syncAll();

      freeSpaceAndAwait("g");
    }

    TestClient.assertReadElsewhere(cluster, "f", newer);
  }

  private void replaceDaemon(StateRecord... leftByACrash) {
    clock.run(1);
    daemon.resumable.freeze(Deadline.in(ClientClock.system(), LONG));
    MemoryJournal left =
        leftByACrash.length == 0 ? daemon.journal.copy() : daemon.journal.copyWithoutReplay();
    Stream.of(leftByACrash).forEach(left::put);
    var _ = daemon.replace(left);
    client = new TestClient(daemon.vfs);
  }

  @Test
  void theNextDaemonContinuesADelivery() {
    closeAndFill(1, "f");
    InodeId inode = client.lookup("f").inode();
    cluster.faults =
        message -> {
          if (message instanceof Query.RoomFor room) {
            cluster.spareBytes(
                room.ranges().stream().allMatch(range -> range.offset() == 0) ? 1 << 20 : 0);
          }
          return FakeCluster.Fault.NONE;
        };
    clock.run(5);
    await().atMost(LONG).until(() -> cluster.attributes(inode).size() > 0);
    replaceDaemon();
    assertThat(cluster.attributes(inode).size()).isLessThan(BYTES.length);
    cluster.faults = _ -> FakeCluster.Fault.NONE;
    freeSpaceAndAwait("f");
  }

  /** It may be the removal of the original, after a copy. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void theNextChangeFailsThoughTheDaemonWasReplaced(int successors) {
    closeAndFill(1, "f");
    for (int i = 0; i < successors; i++) {
      replaceDaemon();
    }

    TestClient.assertErrno(Errno.ENOSPC, this::removeJunk);
    replaceDaemon();
    removeJunk();

    assertThat(client.names(InodeId.ROOT)).containsExactlyInAnyOrder("f", "g");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void theNextDaemonReportsOnlyWhatIsStillDue(int replacedAfter) {
    closeAndFill(1, "f", "g");

    for (int error = 1; error <= 2; error++) {
      TestClient.assertErrno(Errno.ENOSPC, this::removeJunk);
      if (error == replacedAfter) {
        replaceDaemon();
      }
    }
    removeJunk();

    assertThat(client.names(InodeId.ROOT)).containsExactlyInAnyOrder("f", "g");
  }

  /** Another client's change could have got the version that the lost one was to have. */
  @Test
  void aFileThatHasLostChangesInACrashIsLeftAlone() {
    closeAndFill(1, "f", "g");
    InodeId inode = client.lookup("f").inode();
    replaceDaemon(new StateRecord.Dirty(inode, true, null));
    freeSpaceAndAwait("g");
    assertThat(cluster.attributes(inode).size()).isZero();
  }
}
