package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HurriedClock;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.KeepAlive;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Two clients of a cluster that gives leases. */
class LeasesTest {
  private static final long SECOND_NANOS = 1_000_000_000L;
  private static final int HURRY = 20;

  private final FakeCluster cluster = new FakeCluster(1);
  private final HurriedClock clock = new HurriedClock();
  private final TestClient one = TestClient.library(cluster, clock, 4 << 20);
  private final TestClient other = TestClient.library(cluster, clock, 4 << 20);

  /** Inodes that the other client's front end was told to forget. */
  private final Queue<InodeId> forgotten = new ConcurrentLinkedQueue<>();

  @AfterEach
  void close() {
    clock.run(1);
    one.close();
    other.close();
  }

  private void takeLeases() {
    cluster.leases.letsWrite = false;
    one.takeLeases(_ -> {});
    other.takeLeases(forgotten::add);
  }

  private void pass(long nanos) {
    long end = clock.nanos() + nanos;
    clock.run(HURRY);
    await().until(() -> clock.nanos() - end > 0);
    clock.run(1);
  }

  @Test
  void eachSeesAtOnceWhatTheOtherHasChanged() {
    takeLeases();
    for (int round = 0; round < 20; round++) {
      TestClient.assertErrno(Errno.ENOENT, () -> other.lookup("f"));
      Vfs.OpenFile file = one.create("f");
      assertThat(other.lookup("f").inode()).isEqualTo(file.inode());
      int mode = 0600 + round;
      one.vfs.setAttributes(file.inode(), AttributeChange.ofMode(mode), Credentials.ROOT);
      assertThat(other.lookup("f").mode() & 0777).isEqualTo(mode);
      one.vfs.release(file);
      one.vfs.unlink(InodeId.ROOT, FileName.of("f"), Credentials.ROOT);
    }
    assertThat(forgotten).contains(InodeId.ROOT);
  }

  @Test
  void aMountBeginsToServeOnlyOnceTheLeaderHasAcceptedAKeepAlive() {
    AtomicInteger sent = new AtomicInteger();
    cluster.faults =
        message ->
            message instanceof KeepAlive && sent.incrementAndGet() <= 3
                ? FakeCluster.Fault.LOSE_REQUEST
                : FakeCluster.Fault.NONE;

    one.takeLeases(_ -> {});

    assertThat(one.vfs.believedNanos(one.vfs.getAttributes(InodeId.ROOT))).isPositive();
  }

  @Test
  void negativeEntriesEndWhenAnotherClientCreatesTheName() {
    takeLeases();
    for (int round = 0; round < 30; round++) {
      String name = "f" + round;
      String next = "f" + (round + 1);
      one.vfs.release(one.create(name));
      assertThat(other.vfs.getAttributes(InodeId.ROOT).inode()).isEqualTo(InodeId.ROOT);
      TestClient.assertErrno(Errno.ENOENT, () -> other.lookup(next));
      assertThat(other.lookup(name).size()).isZero();
    }
    other.vfs.release(other.create("own"));
    one.vfs.rename(
        InodeId.ROOT, FileName.of("f0"), InodeId.ROOT, FileName.of("moved"), 0, Credentials.ROOT);
    assertThat(other.vfs.getAttributes(InodeId.ROOT).inode()).isEqualTo(InodeId.ROOT);
    assertThat(other.lookup("own").size()).isZero();
    assertThat(other.lookup("moved").size()).isZero();
    TestClient.assertErrno(Errno.ENOENT, () -> other.lookup("f0"));
  }

  @Test
  void alternatingClientsStayCoherent() {
    takeLeases();
    cluster.leases.passesOn = true;
    for (int turn = 0; turn < 60; turn++) {
      TestClient next = turn % 2 == 0 ? one : other;
      String name = "f" + turn;
      assertThat(next.vfs.getAttributes(InodeId.ROOT).times().mtime())
          .isEqualTo(cluster.attributes(InodeId.ROOT).times().mtime());
      TestClient.assertErrno(Errno.ENOENT, () -> next.lookup(name));
      next.vfs.release(next.create(name));
    }
    assertThat(one.lookup("f59").size()).isZero();
  }

  @Test
  void whoHasAFileOpenReadsWhatTheOtherHasWrittenToIt() {
    takeLeases();
    Vfs.OpenFile written = one.create("f");
    Vfs.OpenFile read = other.open("f");
    for (int round = 1; round < 20; round++) {
      byte[] bytes = TestClient.random(round, 1000 * round);
      one.write(written, 0, bytes);

      assertThat(other.read(read, 0, bytes.length)).isEqualTo(bytes);
    }
    other.vfs.release(read);
    one.vfs.release(written);
  }

  @Test
  void nobodyIsAskedForWhatIsLeasedHoweverLongAgoItWasTold() {
    takeLeases();
    one.vfs.release(one.create("f"));
    Vfs.OpenFile file = other.open("f");
    byte[] nothing = other.read(file, 0, 10);
    pass(2 * SECOND_NANOS); // the next sign of life may be late on a busy machine
    int asked = cluster.queries.get();
    assertThat(other.lookup("f").size()).isZero();
    TestClient.assertErrno(Errno.ENOENT, () -> other.lookup("g"));
    TestClient.assertErrno(Errno.ENOENT, () -> other.lookup("g"));
    assertThat(other.read(file, 0, 10)).isEqualTo(nothing);
    other.vfs.release(other.open("f"));
    assertThat(cluster.queries.get()).isLessThanOrEqualTo(asked + 1);
    other.vfs.release(file);
  }

  @Test
  void whereNoLeasesAreGivenEachCallIsAQuestion() {
    takeLeases();
    one.vfs.release(one.create("f"));
    cluster.leases.gives = false;
    assertThat(other.lookup("f").size()).isZero();
    int asked = cluster.queries.get();
    assertThat(other.lookup("f").size()).isZero();
    assertThat(other.lookup("f").size()).isZero();
    assertThat(cluster.queries.get()).isGreaterThanOrEqualTo(asked + 2);
  }

  /** Nobody is told when that changes. */
  @Test
  void whatAChangeWithoutALeaseHasToldIsNotBelievedOnceThereIsOne() {
    takeLeases();
    one.vfs.release(one.create("f"));
    cluster.leases.gives = false;
    other.vfs.unlink(InodeId.ROOT, FileName.of("f"), Credentials.ROOT);
    one.vfs.release(one.create("f"));
    cluster.leases.gives = true;
    TestClient.assertErrno(Errno.ENOENT, () -> other.lookup("g"));
    assertThat(other.lookup("f").size()).isZero();
  }

  @Test
  void leasesThatHaveLapsedAreNotBelieved() {
    takeLeases();
    one.vfs.release(one.create("f"));
    assertThat(other.lookup("f").size()).isZero();
    assertThat(other.vfs.mayKeepContent(InodeId.ROOT, clock.nanos())).isTrue();
    cluster.leases.lapses = 1;
    await().until(() -> !other.vfs.mayKeepContent(InodeId.ROOT, clock.nanos()));
    int asked = cluster.queries.get();
    assertThat(other.lookup("f").size()).isZero();
    assertThat(cluster.queries.get()).isGreaterThan(asked);
  }

  /** Nobody will take it back: the servers know nothing of what was leased before. */
  @Test
  void whatTheFrontEndHasOfOpenFilesGoesWithTheLeasesThatHaveLapsed() {
    takeLeases();
    one.vfs.release(one.create("f"));
    Vfs.OpenFile file = other.open("f");
    assertThat(forgotten).doesNotContain(file.inode());
    cluster.leases.lapses = 1;
    await().until(() -> forgotten.contains(file.inode()));
    other.vfs.release(file);
  }

  @Test
  void whoHadAnOutcomeOfAnotherGenerationAsksNoMoreAsOneOfTheOld() {
    one.takeLeases(_ -> {});
    Generation first = new Generation(1, 0);
    AtomicInteger names = new AtomicInteger();
    await()
        .until(
            () -> {
              InodeId planted = cluster.plant("p" + names.incrementAndGet());
              var _ = one.vfs.getAttributes(planted);
              return cluster.leases.sureOf.equals(first);
            });
    cluster.leases.lapses = 1;
    one.vfs.release(one.create("f"));
    var _ = one.vfs.getAttributes(cluster.plant("last"));
    assertThat(cluster.leases.sureOf).isNotEqualTo(first);
  }
}
