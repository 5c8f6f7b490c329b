package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HurriedClock;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client with write leases: what it waits for, and what becomes of the rest. */
class WriteBehindTest {
  private static final byte[] SMALL = TestClient.random(1, 3000);
  private static final byte[] LARGE = TestClient.random(2, 200_000);
  private static final Timestamp THEN = new Timestamp(12345, 6);
  private static final Credentials WHO = Credentials.ROOT;

  private final FakeCluster cluster = new FakeCluster(1);
  private final HurriedClock clock = new HurriedClock();
  private final TestClient client = new TestClient(cluster, clock, 32 << 20);
  private final Vfs vfs = client.vfs;

  /** The top folder is leased and all known, and so is that there is room. */
  @BeforeEach
  void lease() {
    cluster.spareBytes(1L << 40);
    InodeId _ = put("old", LARGE);
    commit(); // the next change would wait for this upload
    assertThat(names()).containsExactly("old");
  }

  @AfterEach
  void close() {
    clock.run(1);
    holdUp(Void.class);
    client.close();
  }

  private InodeId put(String name, byte[] bytes) {
    Vfs.OpenFile file = client.create(name);
    client.write(file, 0, bytes);
    vfs.flush(file);
    vfs.release(file);
    return file.inode();
  }

  private List<String> names() {
    return client.names(InodeId.ROOT);
  }

  private void rename(String from, String to, int flags) {
    vfs.rename(InodeId.ROOT, FileName.of(from), InodeId.ROOT, FileName.of(to), flags, WHO);
  }

  private void holdUp(Class<?> kind) {
    cluster.faults =
        message ->
            kind.isInstance(message) ? FakeCluster.Fault.LOSE_REQUEST : FakeCluster.Fault.NONE;
  }

  private void commit() {
    holdUp(Void.class);
    vfs.syncDirectory(InodeId.ROOT);
  }

  private static void awaitWaitingOrEnded(Thread caller) {
    await().until(() -> !caller.isAlive() || caller.getState() == Thread.State.TIMED_WAITING);
  }

  @Test
  void smallChangesWaitForNoServerAndBecomeWhatTheirCallersWereTold() {
    holdUp(Command.class);
    InodeId inode = put("a", SMALL);
    vfs.setAttributes(inode, AttributeChange.ofMode(0600), WHO);
    vfs.link(inode, InodeId.ROOT, FileName.of("b"), WHO);
    rename("a", "c", 0);
    vfs.unlink(InodeId.ROOT, FileName.of("b"), WHO);
    Attributes told = client.lookup("c");
    commit();
    assertThat(cluster.attributes(inode)).isEqualTo(told);
    TestClient.assertReadElsewhere(cluster, "c", SMALL);
  }

  @Test
  void aLargeFileIsClosedBeforeItsBlockIsThereAndKeepsTheTimeItWasGiven() {
    holdUp(BlockPiece.class);
    InodeId inode = put("large", LARGE);
    vfs.setAttributes(
        inode, AttributeChange.ofTimes(null, new AttributeChange.TimeChange.At(THEN)), WHO);
    commit();
    assertThat(cluster.attributes(inode).times().mtime()).isEqualTo(THEN);
    TestClient.assertReadElsewhere(cluster, "large", LARGE);
  }

  private void letTheAnswerAboutRoomGrowOld() {
    commit();
    clock.run(20);
    long later = clock.nanos() + 3_000_000_000L;
    await().until(() -> clock.nanos() - later > 0);
    clock.run(1);
    InodeId _ = put("small", SMALL); // brings the folder's lease back
  }

  /**
   * generic/564 of xfstests. A small copy goes through the write buffer, whose offsets would
   * overflow.
   */
  @Test
  @Timeout(value = 15, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aSmallCopyToTheLastOffsetsIsTooLarge() {
    Vfs.OpenFile source = client.open("old");
    Vfs.OpenFile target = client.create("copy");

    TestClient.assertErrno(
        Errno.EFBIG, () -> vfs.copyRange(source, 0, target, Long.MAX_VALUE - 65_536, 65_536));
  }

  @Test
  void blocksOfANewFileLeaveBeforeItIsCommitted() {
    letTheAnswerAboutRoomGrowOld();
    AtomicBoolean hasLeft = new AtomicBoolean();
    cluster.faults =
        message -> {
          hasLeft.compareAndSet(false, message instanceof BlockPiece);
          return message instanceof Command
              ? FakeCluster.Fault.LOSE_REQUEST
              : FakeCluster.Fault.NONE;
        };
    InodeId _ = put("large", LARGE);
    await().untilTrue(hasLeft);
    commit();
    TestClient.assertReadElsewhere(cluster, "large", LARGE);
  }

  @Test
  void aLargeFileIsClosedAheadAlsoLongAfterTheServersWereAskedForRoom() {
    letTheAnswerAboutRoomGrowOld();
    holdUp(BlockPiece.class);
    InodeId _ = put("large", LARGE);
    commit();
    TestClient.assertReadElsewhere(cluster, "large", LARGE);
  }

  @Test
  void aSyncOfOneFileBringsWhatWasWrittenToOthersBefore() {
    client.write(client.create("data"), 0, LARGE);
    vfs.sync(client.create("mark"), false);
    TestClient.assertReadElsewhere(cluster, "data", LARGE);
  }

  @Test
  void aStreamThatASyncHadToWaitForKeepsFewBlocksOnTheirWay() {
    byte[] block = TestClient.random(3, Extent.BLOCK_BYTES_MAX);
    Vfs.OpenFile stream = client.create("stream");
    Vfs.OpenFile log = client.create("log");
    client.write(stream, 0, LARGE);
    holdUp(BlockPiece.class);
    awaitWaitingOrEnded(Thread.startVirtualThread(() -> vfs.sync(log, false)));
    AtomicInteger written = new AtomicInteger();
    Thread writer =
        Thread.startVirtualThread(
            () -> {
              while (written.get() < 6) {
                client.write(stream, (long) written.get() * block.length, block);
                written.incrementAndGet();
              }
            });

    awaitWaitingOrEnded(writer);
    assertThat(written.get()).isLessThanOrEqualTo(3);
    holdUp(Void.class);
    await().untilAtomic(written, count -> assertThat(count).isEqualTo(6));
  }

  @Test
  void whoAsksForTheSpaceFindsClosedFilesCommitted() {
    InodeId _ = put("large", LARGE);
    InodeId _ = put("small", SMALL);

    var _ = vfs.statistics();

    TestClient.assertReadElsewhere(cluster, "small", SMALL);
    TestClient.assertReadElsewhere(cluster, "large", LARGE);
  }

  @Test
  void whoAsksOfAnotherInodeThanTheTopOneWaitsForNoCommit() {
    holdUp(Command.class);
    assertThat(vfs.statistics(put("small", SMALL)).totalBytes()).isPositive();
  }

  @Test
  void anOutageOfAnyLengthLosesNothing() {
    cluster.kill(1);
    InodeId _ = put("small", SMALL);
    InodeId _ = put("large", LARGE);
    long end = clock.nanos() + 2 * FakeCluster.SESSION.toNanos();
    clock.run(100);
    await().until(() -> clock.nanos() - end > 0);
    clock.run(1);
    cluster.revive(1);
    await().ignoreException(FsException.class).untilAsserted(this::commit);
    TestClient.assertReadElsewhere(cluster, "small", SMALL);
    TestClient.assertReadElsewhere(cluster, "large", LARGE);
    assertThat(vfs.unsavedFiles()).isEmpty();
  }

  @Test
  void aLossIsToldOnceToAllThatWasOpenAndNothingOfItIsBelieved() {
    Vfs.OpenFile open = client.open("old");
    Vfs.OpenDirectory _ = vfs.openDirectory(InodeId.ROOT);
    int mode = client.lookup("old").mode();
    holdUp(Command.class);
    InodeId _ = put("lost", SMALL);
    vfs.setAttributes(open.inode(), AttributeChange.ofMode(0400), WHO);
    cluster.forgetSessions();
    holdUp(Void.class);
    TestClient.assertErrno(Errno.EIO, () -> vfs.sync(open, false));
    TestClient.assertErrno(Errno.EIO, this::commit);
    vfs.sync(open, false);
    commit();
    await()
        .untilAsserted(
            () ->
                assertThat(vfs.unsavedFiles())
                    .contains("creation of ./lost not saved", "attributes of ./old not saved"));
    assertThat(names()).containsExactly("old");
    assertThat(client.lookup("old").mode()).isEqualTo(mode);
  }

  @Test
  void whatFollowsLostChangesIsNotCarriedOutInTheNextSession() {
    Vfs.OpenFile next = client.create("next");
    commit();
    client.write(next, 0, SMALL);
    vfs.flush(next);
    cluster.forgetSessions();
    TestClient.assertErrno(Errno.EIO, () -> rename("next", "old", Mutation.Rename.EXCHANGE));
    TestClient.assertReadElsewhere(cluster, "old", LARGE);
  }

  @Test
  void whatIsWrittenGetsTheLeadersTimeWhereThisMachinesClockIsOff() {
    Timestamp leaders = clock.now().plusSeconds(3600);
    cluster.leases.time = leaders;
    Vfs.OpenFile file = client.open("old");
    await()
        .untilAsserted(
            () -> {
              client.write(file, 0, SMALL);
              assertThat(client.lookup("old").times().mtime())
                  .isBetween(leaders, leaders.plusSeconds(60));
            });
  }

  @Test
  void withoutRoomEachCallWaits() {
    cluster.leases.hasRoom = false;
    AtomicInteger number = new AtomicInteger();
    await()
        .ignoreExceptions()
        .until(
            () ->
                cluster.attributes(put("f" + number.incrementAndGet(), SMALL)).size()
                    == SMALL.length);
  }

  @Test
  void atTheInlineCapSmallFilesAreWrittenBehindAsBlocks() {
    cluster.leases.isInlineFull = true;
    AtomicInteger number = new AtomicInteger();
    await()
        .until(
            () -> {
              InodeId probe = put("probe" + number.incrementAndGet(), SMALL);
              commit();
              return cluster.attributes(probe).content().inlineBytes() == 0;
            });
    holdUp(Command.class);

    InodeId first = put("a", SMALL);
    InodeId second = put("b", SMALL);
    commit();

    for (InodeId inode : List.of(first, second)) {
      assertThat(cluster.attributes(inode).size()).isEqualTo(SMALL.length);
      assertThat(cluster.attributes(inode).content().inlineBytes()).isZero();
    }
  }

  @Test
  void oldFilesAreRemovedWithFewCommitsAndListedFromMemory() {
    IntStream.range(0, 300).forEach(i -> cluster.plant("f" + i));
    cluster.leases.lapses = 1;
    await().until(() -> names().size() > 300);
    int commands = cluster.mutations.get();
    int questions = cluster.queries.get();
    names().forEach(name -> vfs.unlink(InodeId.ROOT, FileName.of(name), WHO));
    assertThat(names()).isEmpty();
    commit();
    assertThat(cluster.mutations.get() - commands).isLessThan(30);
    assertThat(cluster.queries.get() - questions).isLessThan(5);
  }
}
