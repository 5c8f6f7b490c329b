package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.call.BeforeWait;
import io.distfs.client.fake.FakeCluster;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileLock.Kind;
import io.distfs.shared.fs.FileLock.Mode;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.AwaitLock;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Locks of two clients on one file. */
class LockTest {
  private final FakeCluster cluster = new FakeCluster(3);
  private TestClient one = new TestClient(cluster);
  private TestClient two = new TestClient(cluster);
  private Vfs.OpenFile mine;
  private Vfs.OpenFile theirs;

  @BeforeEach
  void open() {
    mine = one.create("file");
    theirs = two.open("file");
  }

  @AfterEach
  void close() {
    one.close();
    two.close();
  }

  /** Replaces both clients, for a test of the library. */
  private void withoutLeases() {
    close();
    one = TestClient.library(cluster);
    two = TestClient.library(cluster);
    mine = one.create("file");
    theirs = two.open("file");
  }

  private static FileLock record(Mode mode, long owner) {
    return new FileLock(Kind.RECORD, mode, 0, Long.MAX_VALUE, owner, 42);
  }

  private static FileLock flock(Mode mode, long owner) {
    return new FileLock(Kind.FLOCK, mode, 0, Long.MAX_VALUE, owner, 0);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static void fails(Errno errno, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(FsException.class, e -> assertThat(e.errno()).isEqualTo(errno));
  }

  private int locks() {
    return cluster.locks(mine.inode()).size();
  }

  private CompletableFuture<Void> begin(TestClient client, Vfs.OpenFile file, FileLock lock) {
    CompletableFuture<Void> locked =
        CompletableFuture.runAsync(() -> client.vfs.lock(file, lock, true));
    Awaitility.await().until(() -> cluster.waiting() == 1 || locked.isDone());
    return locked;
  }

  @Test
  void lockOfAnotherClientIsEagain() {
    one.vfs.lock(mine, flock(Mode.EXCLUSIVE, 1), false);
    fails(Errno.EAGAIN, () -> two.vfs.lock(theirs, flock(Mode.SHARED, 1), false));
    assertThat(two.vfs.conflictingLock(theirs, record(Mode.SHARED, 1))).isNull();
    one.vfs.lock(mine, record(Mode.EXCLUSIVE, 1), false);
    assertThat(two.vfs.conflictingLock(theirs, record(Mode.SHARED, 1)))
        .isEqualTo(record(Mode.EXCLUSIVE, 1));
  }

  @Test
  void whatWasWrittenUnderALockIsSeenByTheNextHolder() {
    withoutLeases();
    one.vfs.lock(mine, record(Mode.EXCLUSIVE, 1), false);
    one.write(mine, 0, bytes("first"));
    one.vfs.lock(mine, record(Mode.UNLOCK, 1), false);
    List<InodeId> dropped = new ArrayList<>();
    two.vfs.onInvalidate((inode, _) -> dropped.add(inode));
    two.vfs.lock(theirs, record(Mode.EXCLUSIVE, 1), false);
    assertThat(dropped).containsExactly(mine.inode());
    assertThat(two.read(theirs, 0, 100)).isEqualTo(bytes("first"));
    assertThat(two.vfs.getAttributes(mine.inode()).size()).isEqualTo(5);
    two.write(theirs, 5, bytes(" second"));
    two.vfs.lock(theirs, record(Mode.UNLOCK, 1), false);
    one.vfs.lock(mine, record(Mode.SHARED, 1), false);
    assertThat(one.read(mine, 0, 100)).isEqualTo(bytes("first second"));
  }

  @Test
  void waiterGetsTheLockWhenItIsFree() throws Exception {
    one.vfs.lock(mine, flock(Mode.EXCLUSIVE, 1), false);
    CompletableFuture<Void> waiting = begin(two, theirs, flock(Mode.EXCLUSIVE, 1));
    assertThat(waiting).isNotDone();
    one.vfs.lock(mine, flock(Mode.UNLOCK, 1), false);
    waiting.get(10, TimeUnit.SECONDS);
    fails(Errno.EAGAIN, () -> one.vfs.lock(mine, flock(Mode.SHARED, 1), false));
  }

  @Test
  void waitOutlastsTheOperationDeadline() {
    Duration deadline = Duration.ofSeconds(2);
    one.vfs.lock(mine, flock(Mode.EXCLUSIVE, 1), false);
    try (TestClient hasty = TestClient.alone(cluster, deadline)) {
      CompletableFuture<Void> waiting = begin(hasty, hasty.open("file"), flock(Mode.EXCLUSIVE, 1));

      Awaitility.await().during(deadline.plusMillis(500)).until(() -> !waiting.isDone());

      one.vfs.lock(mine, flock(Mode.UNLOCK, 1), false);
      assertThat(waiting).succeedsWithin(Duration.ofSeconds(30));
    }
  }

  @Test
  void waitDoesNotHoldUpTheSession() {
    one.vfs.lock(mine, flock(Mode.EXCLUSIVE, 1), false);
    CompletableFuture<Void> waiting = begin(two, theirs, flock(Mode.EXCLUSIVE, 1));
    assertThat(two.create("meanwhile")).isNotNull();
    assertThat(waiting).isNotDone();
    one.vfs.release(mine);
    waiting.join();
  }

  @Test
  void waitGoesOnAtAnotherLeader() throws Exception {
    one.vfs.lock(mine, flock(Mode.EXCLUSIVE, 1), false);
    CompletableFuture<Void> waiting = begin(two, theirs, flock(Mode.EXCLUSIVE, 1));
    cluster.lead(2);
    cluster.answerWaits(AwaitLock.Verdict.WAITING);
    Awaitility.await().until(() -> cluster.waiting() == 1);
    one.vfs.lock(mine, flock(Mode.UNLOCK, 1), false);
    waiting.get(10, TimeUnit.SECONDS);
  }

  @Test
  void interruptEndsAWait() throws Exception {
    one.vfs.lock(mine, flock(Mode.EXCLUSIVE, 1), false);
    AtomicReference<Errno> errno = new AtomicReference<>(Errno.OK);
    Thread thread =
        Thread.ofVirtual()
            .start(
                () -> {
                  try {
                    two.vfs.lock(theirs, flock(Mode.EXCLUSIVE, 1), true);
                  } catch (FsException e) {
                    errno.set(e.errno());
                  }
                });
    Awaitility.await().until(() -> cluster.waiting() == 1);
    thread.interrupt();
    assertThat(thread.join(Duration.ofSeconds(10))).isTrue();
    assertThat(errno.get()).isEqualTo(Errno.EINTR);
    Awaitility.await().until(() -> cluster.waiting() == 0);
    one.vfs.lock(mine, flock(Mode.UNLOCK, 1), false);
    assertThat(locks()).isZero();
  }

  @Test
  void deadlockIsTold() {
    one.vfs.lock(mine, record(Mode.EXCLUSIVE, 1), false);
    CompletableFuture<Void> waiting = begin(two, theirs, record(Mode.EXCLUSIVE, 1));
    cluster.answerWaits(AwaitLock.Verdict.DEADLOCK);
    assertThatThrownBy(() -> waiting.get(10, TimeUnit.SECONDS))
        .isInstanceOf(ExecutionException.class)
        .cause()
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.EDEADLK));
  }

  @Test
  void closeGivesUpRecordLocksOfItsOwnerOnly() {
    one.vfs.lock(mine, record(Mode.SHARED, 1), false);
    one.vfs.lock(mine, record(Mode.SHARED, 2), false);
    one.vfs.lock(mine, flock(Mode.SHARED, 3), false);
    one.vfs.unlockAll(mine, 1);
    assertThat(cluster.locks(mine.inode()).stream().map(held -> held.lock().owner()))
        .containsExactlyInAnyOrder(2L, 3L);
  }

  @Test
  void lastCloseGivesUpWhatWasLockedThroughIt() {
    Vfs.OpenFile second = one.open("file");
    one.vfs.lock(mine, record(Mode.SHARED, 1), false);
    one.vfs.lock(second, record(Mode.SHARED, 2), false);
    one.vfs.lock(second, flock(Mode.SHARED, 3), false);
    one.vfs.release(second);
    assertThat(cluster.locks(mine.inode()).stream().map(held -> held.lock().owner()))
        .containsExactly(1L);
    one.vfs.release(mine);
    assertThat(locks()).isZero();
  }

  @Test
  void lockIsNotRefusedBecauseOfAReleaseThatIsStillOnItsWay() {
    Vfs.OpenFile next = one.open("file");
    one.vfs.lock(mine, flock(Mode.EXCLUSIVE, 1), false);
    one.vfs.flush(mine);
    Mutation refused = new Mutation.SetLock(mine.inode(), flock(Mode.EXCLUSIVE, 2));
    AtomicBoolean released = new AtomicBoolean();
    BeforeWait.run(
        () -> {
          if (cluster.applied().contains(refused) && released.compareAndSet(false, true)) {
            one.vfs.release(mine);
          }
        });
    try {
      one.vfs.lock(next, flock(Mode.EXCLUSIVE, 2), false);
    } finally {
      BeforeWait.run(() -> {});
    }
    assertThat(released).isTrue();
  }

  @Test
  void closedCopyOfADescriptorLeavesTheLock() {
    Vfs.OpenFile next = one.open("file");
    one.vfs.lock(mine, flock(Mode.EXCLUSIVE, 1), false);
    one.vfs.flush(mine);
    fails(Errno.EAGAIN, () -> one.vfs.lock(next, flock(Mode.EXCLUSIVE, 2), false));
    one.vfs.flush(mine);
    assertThat(one.vfs.conflictingLock(next, record(Mode.EXCLUSIVE, 2))).isNull();
    assertThat(locks()).isEqualTo(1);
  }

  @Test
  void lastCloseLeavesALockThatItsOwnerTookAgainElsewhere() {
    Vfs.OpenFile second = one.open("file");
    one.vfs.lock(mine, record(Mode.SHARED, 1), false);
    one.vfs.unlockAll(mine, 1);
    one.vfs.lock(second, record(Mode.SHARED, 1), false);
    one.vfs.release(mine);
    assertThat(locks()).isEqualTo(1);
  }

  @Test
  void closeFlushesBeforeItGivesUpLocks() {
    one.vfs.lock(mine, record(Mode.EXCLUSIVE, 1), false);
    one.write(mine, 0, bytes("under the lock"));
    one.vfs.closeDescriptor(mine, 1);
    assertThat(cluster.applied())
        .filteredOn(
            sent -> sent instanceof Mutation.WriteData || sent instanceof Mutation.UnlockOwner)
        .extracting(sent -> (Object) sent.getClass())
        .containsExactly(Mutation.WriteData.class, Mutation.UnlockOwner.class);
    two.vfs.lock(theirs, record(Mode.EXCLUSIVE, 1), false);
    assertThat(two.read(theirs, 0, 100)).isEqualTo(bytes("under the lock"));
  }

  @Test
  void closeGivesUpLocksThoughItsFlushFails() {
    withoutLeases();
    one.vfs.lock(mine, record(Mode.EXCLUSIVE, 1), false);
    one.write(mine, 0, bytes("too much"));
    cluster.refuse(_ -> true);
    fails(Errno.EINVAL, () -> one.vfs.closeDescriptor(mine, 1));
    assertThat(locks()).isZero();
  }

  /**
   * A soft client that waits for three seconds only, and whose commands have been held up since.
   */
  private TestClient hasty(Consumer<TestClient> before) {
    Duration deadline = Duration.ofSeconds(3);
    TestClient hasty = TestClient.aloneAndSoft(cluster, deadline);
    before.accept(hasty);
    cluster.elect();
    fails(Errno.ETIMEDOUT, () -> hasty.create("halts what comes after it"));
    return hasty;
  }

  @Test
  void locksThatCloseCouldNotGiveUpInTimeAreGivenUpLater() {
    List<Vfs.OpenFile> open = new ArrayList<>();
    try (TestClient hasty =
        hasty(
            client -> {
              open.add(client.open("file"));
              client.vfs.lock(open.getFirst(), record(Mode.EXCLUSIVE, 1), false);
              client.vfs.lock(open.getFirst(), flock(Mode.EXCLUSIVE, 2), false);
            })) {
      fails(Errno.ETIMEDOUT, () -> hasty.vfs.closeDescriptor(open.getFirst(), 1));
      hasty.vfs.release(open.getFirst());
      assertThat(locks()).isEqualTo(2);
      cluster.lead(1);
      Awaitility.await().untilAsserted(() -> assertThat(locks()).isZero());
    }
  }

  @Test
  void lockTakenAnewAfterACloseThatFailedStays() {
    List<Vfs.OpenFile> open = new ArrayList<>();
    try (TestClient hasty =
        hasty(
            client -> {
              open.add(client.open("file"));
              client.vfs.lock(open.getFirst(), record(Mode.EXCLUSIVE, 1), false);
            })) {
      fails(Errno.ETIMEDOUT, () -> hasty.vfs.closeDescriptor(open.getFirst(), 1));
      cluster.lead(1);
      Awaitility.await().ignoreExceptions().until(() -> hasty.vfs.statistics() != null);
      hasty.vfs.lock(open.getFirst(), record(Mode.EXCLUSIVE, 1), false);
      Awaitility.await().during(Duration.ofSeconds(1)).until(() -> locks() == 1);
    }
  }

  @Test
  void closeWithoutLocksAsksNobody() {
    int before = cluster.mutations.get();
    one.vfs.unlockAll(mine, 1);
    one.vfs.lock(mine, flock(Mode.UNLOCK, 1), false);
    assertThat(cluster.mutations.get()).isEqualTo(before);
  }

  @Test
  void namesAreAskedForAnewUnderALock() {
    withoutLeases();
    fails(Errno.ENOENT, () -> two.lookup("journal"));
    InodeId journal = cluster.plant("journal");
    two.vfs.lock(theirs, record(Mode.SHARED, 1), false);
    assertThat(two.lookup("journal").inode()).isEqualTo(journal);
  }

  @Test
  void nameOfAFileThatIsGoneIsAskedForAgainAfterItsOpenFailed() {
    assertThat(one.create("short")).isNotNull();
    InodeId inode = two.lookup("short").inode();
    one.vfs.unlink(InodeId.ROOT, FileName.of("short"), Credentials.ROOT);
    fails(Errno.ESTALE, () -> two.vfs.open(inode, 0, Credentials.ROOT));
    fails(Errno.ENOENT, () -> two.lookup("short"));
  }

  /** What was written before it is committed first, which may outlast the lock. */
  @Test
  void fileIsNotCutWhenItsLockIsLostBeforeItsTurn() {
    withoutLeases();
    two.write(theirs, 0, bytes("of the next holder"));
    two.vfs.sync(theirs, false);
    one.vfs.lock(mine, record(Mode.EXCLUSIVE, 1), false);
    one.write(mine, 0, bytes("under the lock"));
    cluster.faults =
        request -> {
          if (request instanceof Command command
              && command.mutation() instanceof Mutation.WriteData) {
            cluster.faults = _ -> FakeCluster.Fault.NONE;
            cluster.forgetSessions();
          }
          return FakeCluster.Fault.NONE;
        };
    AttributeChange cut = AttributeChange.ofSize(3);
    fails(Errno.EIO, () -> one.vfs.setAttributes(mine.inode(), mine, cut, Credentials.ROOT));
    assertThat(cluster.attributes(mine.inode()).size()).isEqualTo(18);
  }

  @Test
  void filesThatWereLockedAnswerEioOnceTheSessionIsLost() {
    withoutLeases();
    Vfs.OpenFile other = one.create("other");
    one.vfs.lock(mine, record(Mode.EXCLUSIVE, 1), false);
    one.write(mine, 0, bytes("under the lock"));
    cluster.forgetSessions();
    fails(Errno.EIO, () -> one.create("finds out"));
    fails(Errno.EIO, () -> one.read(mine, 0, 10));
    fails(Errno.EIO, () -> one.write(mine, 0, bytes("more")));
    fails(Errno.EIO, () -> one.vfs.sync(mine, false));
    AttributeChange cut = AttributeChange.ofSize(0);
    fails(Errno.EIO, () -> one.vfs.setAttributes(mine.inode(), mine, cut, Credentials.ROOT));
    fails(Errno.EIO, () -> one.vfs.copyRange(other, 0, mine, 0, 10));
    fails(Errno.EIO, () -> one.vfs.lock(mine, record(Mode.UNLOCK, 1), false));
    assertThat(one.read(other, 0, 10)).isEmpty();
    Vfs.OpenFile again = one.open("file");
    assertThat(one.read(again, 0, 10)).isEmpty();
    one.vfs.lock(again, record(Mode.EXCLUSIVE, 1), false);
    one.vfs.release(mine);
    assertThat(locks()).isEqualTo(1);
  }

  @Test
  void releasedAndDeniedLocksAreNotLostWithTheSession() {
    withoutLeases();
    one.vfs.lock(mine, new FileLock(Kind.RECORD, Mode.SHARED, 10, 19, 1, 42), false);
    one.vfs.lock(mine, record(Mode.UNLOCK, 1), false);
    two.vfs.lock(theirs, flock(Mode.EXCLUSIVE, 2), false);
    fails(Errno.EAGAIN, () -> one.vfs.lock(mine, flock(Mode.SHARED, 3), false));
    cluster.forgetSessions();
    one.create("finds out");
    one.vfs.lock(mine, record(Mode.EXCLUSIVE, 1), false);
    one.write(mine, 0, bytes("more"));
    one.vfs.sync(mine, false);
    assertThat(cluster.attributes(mine.inode()).size()).isEqualTo(4);
  }

  @Test
  void partlyReleasedLockIsLostWithTheSession() {
    withoutLeases();
    one.vfs.lock(mine, record(Mode.EXCLUSIVE, 1), false);
    one.vfs.lock(mine, new FileLock(Kind.RECORD, Mode.UNLOCK, 1, Long.MAX_VALUE, 1, 42), false);
    cluster.forgetSessions();
    fails(Errno.EIO, () -> one.create("finds out"));
    fails(Errno.EIO, () -> one.write(mine, 0, bytes("more")));
  }
}
