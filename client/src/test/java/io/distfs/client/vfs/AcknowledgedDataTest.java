package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HurriedClock;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.libc.OpenFlags;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Mutation;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client with leases keeps acknowledged bytes, bounds them, and commits them in order. */
class AcknowledgedDataTest {
  private static final byte[] LARGE = TestClient.random(2, 200_000);
  private static final Credentials WHO = Credentials.ROOT;
  private static final FileName OLD = FileName.of("old");
  private static final FileName NEW = FileName.of("new");
  private static final Timestamp THEN = new Timestamp(12345, 6);
  private static final Duration DEADLINE = Duration.ofSeconds(2);
  private static final Duration LONG = Duration.ofSeconds(30);

  private final FakeCluster cluster = new FakeCluster(1);
  private final HurriedClock clock = new HurriedClock();
  private final TestClient client = new TestClient(cluster, clock, 32 << 20, DEADLINE);
  private final Vfs vfs = client.vfs;

  @BeforeEach
  void lease() {
    cluster.spareBytes(1L << 40);
    put("old");
    commit();
  }

  @AfterEach
  void close() {
    clock.run(1);
    holdBlocks(false);
    client.close();
  }

  private void put(String name) {
    put(name, LARGE);
  }

  private void put(String name, byte[] content) {
    Vfs.OpenFile file = client.create(name);
    client.write(file, 0, content);
    vfs.flush(file);
    vfs.release(file);
  }

  private void holdBlocks(boolean held) {
    cluster.faults =
        message ->
            held && message instanceof BlockPiece
                ? FakeCluster.Fault.LOSE_REQUEST
                : FakeCluster.Fault.NONE;
  }

  private void commit() {
    holdBlocks(false);
    await().atMost(LONG).ignoreException(FsException.class).untilAsserted(vfs::syncAll);
  }

  private void passSeveralDeadlines() {
    long end = clock.nanos() + 5 * DEADLINE.toNanos();
    clock.run(10);
    await().until(() -> clock.nanos() - end > 0);
    clock.run(1);
  }

  /** Returns once the call is blocked or over. */
  private static Future<?> start(Runnable call) {
    FutureTask<Boolean> task = new FutureTask<>(call, true);
    Thread thread = Thread.startVirtualThread(task);
    await()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> task.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
    return task;
  }

  private static void assertFails(Future<?> call, Errno errno) {
    assertThat(call).failsWithin(LONG).withThrowableThat().withMessageContaining(errno.name());
  }

  @Test
  void closedFileOutlastsBlockStoresThatAreDownWhileTheLeaderResponds() {
    holdBlocks(true);
    put("copy");
    passSeveralDeadlines();

    commit();
    TestClient.assertReadElsewhere(cluster, "copy", LARGE);
    assertThat(vfs.unsavedFiles()).isEmpty();
  }

  /** A crash could otherwise keep later changes without the size that fallocate has set. */
  @Test
  void closeWaitsForAReservationThatWasWrittenBehind() {
    Vfs.OpenFile file = client.create("reserved");
    vfs.allocate(file, 0, 0, LARGE.length);

    vfs.flush(file);

    assertThat(cluster.applied()).anyMatch(Mutation.Allocate.class::isInstance);
  }

  @Test
  void bytesBufferedWithoutAWriteLeaseOutlastAnOutage() {
    cluster.leases.letsWrite = false;
    cluster.plant("planted");
    Vfs.OpenFile file = vfs.open(client.lookup("planted").inode(), 2, WHO);
    holdBlocks(true);
    TestClient.assertErrno(Errno.ETIMEDOUT, () -> client.write(file, 0, LARGE));
    passSeveralDeadlines();

    commit();
    TestClient.assertReadElsewhere(cluster, "planted", LARGE);
  }

  @Test
  void truncationThatTimesOutDiscardsNothing() {
    Vfs.OpenFile file = client.create("f");
    holdBlocks(true);
    client.write(file, 0, LARGE);
    TestClient.assertErrno(
        Errno.ETIMEDOUT,
        () -> vfs.setAttributes(file.inode(), file, AttributeChange.ofSize(100_000), WHO));

    commit();
    TestClient.assertReadElsewhere(cluster, "f", LARGE);
  }

  @Test
  void destructiveAndSynchronousChangesWaitForAClosedFile() {
    InodeId old = client.lookup("old").inode();
    Vfs.OpenFile log = client.create("log");
    client.write(log, 0, new byte[1]);
    ByteString xattr = ByteString.of("user.a");
    holdBlocks(true);
    put("copy");

    Stream.<Runnable>of(
            () -> vfs.unlink(InodeId.ROOT, OLD, WHO),
            () -> vfs.rename(InodeId.ROOT, FileName.of("copy"), InodeId.ROOT, NEW, 0, WHO),
            () -> vfs.link(old, InodeId.ROOT, NEW, WHO),
            () -> vfs.open(old, OpenFlags.O_WRONLY | OpenFlags.O_TRUNC, WHO),
            () -> vfs.setAttributes(old, AttributeChange.ofMode(04755), WHO),
            () -> vfs.setAttributes(old, AttributeChange.ofSize(1), WHO),
            () -> vfs.setXattr(old, xattr, xattr, 0, WHO),
            () -> vfs.allocate(log, 0, 0, 1),
            () -> client.write(log, 0, new byte[1]))
        .map(AcknowledgedDataTest::start)
        .toList()
        .forEach(change -> assertFails(change, Errno.ETIMEDOUT));

    commit();
    assertThat(client.names(InodeId.ROOT)).containsExactlyInAnyOrder("old", "log", "copy");
    TestClient.assertReadElsewhere(cluster, "old", LARGE);
  }

  /** Closes a large file whose blocks do not arrive, with the root leased and listed. */
  private InodeId putHeld() {
    clock.run(0); // nothing becomes overdue
    client.create("lease");
    client.names(InodeId.ROOT);
    commit();
    holdBlocks(true);
    put("copy");
    return client.lookup("copy").inode();
  }

  private List<String> committedNames() {
    try (TestClient other = TestClient.library(cluster)) {
      return other.names(InodeId.ROOT);
    }
  }

  @Test
  @Timeout(60)
  void additiveChangesReturnAtOnceAndCommitAfterAClosedFile() {
    InodeId copy = putHeld();
    InodeId other = client.lookup("lease").inode();

    vfs.makeSymlink(InodeId.ROOT, NEW, ByteString.of("copy"), WHO);
    vfs.makeNode(InodeId.ROOT, FileName.of("directory"), NewMode.of(0040755), 0, WHO);
    vfs.setAttributes(other, AttributeChange.ofMode(0), WHO);
    client.write(vfs.open(other, OpenFlags.O_WRONLY, WHO), 0, new byte[1]);
    Vfs.OpenFile done = client.create("done");
    vfs.setAttributes(done.inode(), done, AttributeChange.ofSize(0), WHO);
    passSeveralDeadlines();

    assertThat(committedNames()).isSubsetOf("old", "lease", "copy");
    assertThat(cluster.attributes(other).size()).isZero();
    assertThat(cluster.attributes(other).mode() & 0777).isNotZero();
    commit();
    assertThat(committedNames()).contains("new", "directory", "done");
    assertThat(writtenFiles()).endsWith(copy, other, done.inode());
  }

  /** What rsync does after the close. */
  private void publish(InodeId copy) {
    vfs.setAttributes(
        copy, AttributeChange.ofTimes(null, new AttributeChange.TimeChange.At(THEN)), WHO);
    vfs.setAttributes(copy, AttributeChange.ofMode(0600), WHO);
    vfs.rename(InodeId.ROOT, FileName.of("copy"), InodeId.ROOT, NEW, 0, WHO);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Timeout(60)
  void aRenameAndNewAttributesReturnAtOnceAndFollowTheContent(boolean contentIsWrittenBehind) {
    InodeId copy = putHeld();
    publish(copy);
    cluster.leases.hasRoom = contentIsWrittenBehind;
    passSeveralDeadlines();
    assertThat(cluster.applied())
        .noneMatch(one -> one instanceof Mutation.Rename || one instanceof Mutation.SetAttributes);

    cluster.faults =
        message ->
            message instanceof Command command
                    && command.mutation() instanceof Mutation.Together all
                    && all.flush()
                ? FakeCluster.Fault.DELAY
                : FakeCluster.Fault.NONE;
    await()
        .atMost(LONG)
        .pollInterval(Duration.ofMillis(1))
        .until(
            () -> {
              Attributes seen = vfs.getAttributes(copy);
              assertThat(seen.mode() & 0777).isEqualTo(0600);
              assertThat(seen.times().mtime()).isEqualTo(THEN);
              assertThat(seen.size()).isEqualTo(LARGE.length);
              return cluster.applied().stream().anyMatch(Mutation.Rename.class::isInstance);
            });
    commit();
    assertThat(client.lookup("new")).isEqualTo(cluster.attributes(copy));
    assertThat(cluster.attributes(copy).times().mtime()).isEqualTo(THEN);
    TestClient.assertReadElsewhere(cluster, "new", LARGE);
  }

  @Test
  @Timeout(60)
  void aWriteOrAReplacingRenameAfterAHeldRenameWaits() {
    InodeId copy = putHeld();
    Vfs.OpenFile again = vfs.open(copy, OpenFlags.O_WRONLY, WHO);
    publish(copy);

    Stream.<Runnable>of(
            () -> client.write(again, LARGE.length, new byte[1]),
            () -> vfs.rename(InodeId.ROOT, NEW, InodeId.ROOT, FileName.of("lease"), 0, WHO))
        .map(AcknowledgedDataTest::start)
        .toList()
        .forEach(change -> assertFails(change, Errno.ETIMEDOUT));
  }

  @Test
  @Timeout(60)
  void aRenameWaitsForWhatWasWrittenAfterTheClose() {
    client.write(vfs.open(putHeld(), OpenFlags.O_WRONLY, WHO), LARGE.length, LARGE);

    TestClient.assertErrno(
        Errno.ETIMEDOUT,
        () -> vfs.rename(InodeId.ROOT, FileName.of("copy"), InodeId.ROOT, NEW, 0, WHO));
  }

  /** As mv -b replaces a file. */
  @Test
  @Timeout(60)
  void aRenameToANameThatWasJustVacatedWaits() {
    InodeId _ = putHeld();
    FileName original = FileName.of("lease");
    vfs.rename(InodeId.ROOT, original, InodeId.ROOT, FileName.of("backup"), 0, WHO);

    TestClient.assertErrno(
        Errno.ETIMEDOUT,
        () -> vfs.rename(InodeId.ROOT, FileName.of("copy"), InodeId.ROOT, original, 0, WHO));
  }

  @Test
  @Timeout(60)
  void statOfAFileWithAHeldModeWaitsForNoOtherUpload() {
    InodeId copy = putHeld();
    put("second", new byte[BlockPiece.BYTES_MAX + 1]); // too large to share a batch with the copy
    vfs.setAttributes(copy, AttributeChange.ofMode(0600), WHO);
    cluster.faults =
        message ->
            message instanceof BlockPiece piece && !piece.hint().inode().equals(copy)
                ? FakeCluster.Fault.LOSE_REQUEST
                : FakeCluster.Fault.NONE;
    clock.run(1);
    await().atMost(LONG).until(() -> writtenFiles().contains(copy));
    passSeveralDeadlines();

    assertThat(vfs.getAttributes(copy).mode() & 0777).isEqualTo(0600);
  }

  private List<InodeId> writtenFiles() {
    return cluster.applied().stream()
        .flatMap(mutation -> Footprint.of(mutation).contents().stream())
        .distinct()
        .toList();
  }

  @Test
  @Timeout(60)
  void closedFilesThatNeedQueriesAndSynchronousCommitsKeepTheirOrder() {
    InodeId first = putHeld();
    put("second");
    put("third");
    client.create("done");

    cluster.leases.hasRoom = false;
    cluster.spareBytes(100 << 20);
    passSeveralDeadlines();
    commit();

    assertThat(writtenFiles())
        .endsWith(first, client.lookup("second").inode(), client.lookup("third").inode());
    TestClient.assertReadElsewhere(cluster, "third", LARGE);
  }

  @Test
  @Timeout(60)
  void changesBehindAClosedFileAreLostWithItsSession() {
    InodeId _ = putHeld();
    client.create("done");

    cluster.forgetSessions();
    passSeveralDeadlines();
    commit();

    assertThat(committedNames()).doesNotContain("done");
    await().atMost(LONG).until(() -> vfs.unsavedFiles().toString().contains("done"));
  }

  @Test
  void originalStaysIfItsCopyIsLostWithTheSession() {
    holdBlocks(true);
    put("copy");
    Future<?> removal = start(() -> vfs.unlink(InodeId.ROOT, OLD, WHO));
    cluster.forgetSessions();
    passSeveralDeadlines();

    assertThat(removal)
        .failsWithin(LONG)
        .withThrowableThat()
        .withCauseInstanceOf(FsException.class);
    TestClient.assertReadElsewhere(cluster, "old", LARGE);
  }

  @Test
  void originalStaysIfItsCopyFindsNoSpaceAfterClose() {
    holdBlocks(true);
    put("copy");
    cluster.blocks.full.add(new ServerId(1));
    clock.run(10);
    commit();
    clock.run(1);

    TestClient.assertErrno(Errno.ENOSPC, () -> vfs.unlink(InodeId.ROOT, OLD, WHO));
    vfs.unlink(InodeId.ROOT, FileName.of("copy"), WHO);
    TestClient.assertReadElsewhere(cluster, "old", LARGE);
  }

  @Test
  void openFileThatFindsNoSpaceFailsOnlyItsOwnFsync() {
    Vfs.OpenFile large = client.create("large");
    Vfs.OpenFile log = client.create("log");
    cluster.spareBytes(0);
    clock.advance(Duration.ofSeconds(1)); // the free space is cached for that long
    client.write(large, 0, LARGE);

    vfs.sync(log, false);

    TestClient.assertErrno(Errno.ENOSPC, () -> vfs.sync(large, false));
  }

  @Test
  void copyThatFindsNoSpaceAfterCloseFailsOneLaterCreation() {
    InodeId _ = putHeld();
    cluster.blocks.full.add(new ServerId(1));
    clock.run(10);
    commit();
    clock.run(1);

    await()
        .atMost(LONG)
        .untilAsserted(
            () -> TestClient.assertErrno(Errno.ENOSPC, () -> client.create("f" + clock.nanos())));
    vfs.unlink(InodeId.ROOT, FileName.of("copy"), WHO);
  }

  @Test
  void acknowledgedBytesNeverExceedTheUploadWindow() {
    cluster.link.connectedRemotely();
    long window = cluster.uplink().windowBytes();
    Vfs.OpenFile file = client.create("stream");
    commit();

    AtomicLong uploaded = new AtomicLong();
    cluster.faults =
        message -> {
          if (message instanceof BlockPiece piece) {
            uploaded.accumulateAndGet(piece.hint().fileOffset() + piece.length(), Math::max);
          }
          return FakeCluster.Fault.NONE;
        };
    Random random = new Random(7);
    for (long size = 0; size < 12 * window; ) {
      int length = random.nextInt(1, 2 * (int) window);
      client.write(file, size, new byte[length]);
      size += length;
      assertThat(size - uploaded.get()).isLessThanOrEqualTo(window);
    }
  }

  @Test
  void idleClientCommitsBeforeItsChangesAreOld() {
    Vfs.OpenFile file = client.create("f");
    commit();
    clock.run(0);
    client.write(file, 0, new byte[10]);
    vfs.flush(file);
    await()
        .during(Duration.ofMillis(200))
        .until(() -> cluster.attributes(file.inode()).size() == 0);

    clock.advance(Duration.ofMillis(50));
    await().until(() -> cluster.attributes(file.inode()).size() == 10);
  }
}
