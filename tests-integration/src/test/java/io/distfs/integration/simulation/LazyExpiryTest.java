package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.server.InProcessCluster;
import io.distfs.server.LeasingClient;
import io.distfs.server.Polling;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.AwaitLock;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.DelegationChange;
import io.distfs.shared.message.LeasedOutcome;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Result;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.wire.LeaseCodec;
import io.distfs.shared.wire.LockCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An unresponsive mount keeps its session until another one needs what it holds. */
@InSimulatedTime
class LazyExpiryTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final ServerId ONLY = new ServerId(1);
  private static final FileLock EXCLUSIVE =
      new FileLock(FileLock.Kind.RECORD, FileLock.Mode.EXCLUSIVE, 0, 99, 7, 1);

  private final InProcessCluster cluster;

  LazyExpiryTest(InProcessCluster cluster) {
    this.cluster = cluster;
  }

  /** A mount that sends no keep-alives, and the file that it has a lock or a write lease of. */
  private record Holder(LeasingClient mount, InodeId file) {}

  private void start(Duration timeout) {
    cluster.sessionTimeout(timeout).format(1, 0).startAll();
  }

  private Holder locker(String name) {
    LeasingClient mount = cluster.newMount();
    InodeId file = mount.plain().create(name);
    assertThat(lock(mount, file)).isEqualTo(Errno.OK);
    return new Holder(mount, file);
  }

  private Holder writer(String name) {
    LeasingClient mount = cluster.newMount();
    InodeId file = mount.plain().create(name);
    var part = new Mutation.Together.Part(Timestamp.EPOCH, chmod(file));
    mount.mutate(new Mutation.Together(List.of(part), true, List.of()));
    mount.givesBack(false);
    return new Holder(mount, file);
  }

  private static Mutation chmod(InodeId file) {
    return new Mutation.SetAttributes(file, AttributeChange.ofMode(0600), Credentials.ROOT);
  }

  private static Errno lock(LeasingClient mount, InodeId file) {
    return mount.plain().mutate(new Mutation.SetLock(file, EXCLUSIVE)).errno();
  }

  /** Returns when the last mount is stale: a waiter is told to try its lock then. */
  private void awaitTimeout() {
    Holder last = locker("last");
    LeasingClient waiter = cluster.newMount();
    AwaitLock wish = new AwaitLock(waiter.session(), 1, last.file(), EXCLUSIVE);
    Polling.until(
        PATIENCE,
        () ->
            LockCodec.VERDICT.decode(
                    waiter.plain().callLeader(MessageKind.AWAIT_LOCK, LockCodec.AWAIT.encode(wish)))
                == AwaitLock.Verdict.FREE);
  }

  private static void assertEnded(Holder holder) {
    assertThatThrownBy(holder.mount()::keepAlive)
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ESTALE));
  }

  private static Answer holderOf(LeasingClient asker, InodeId file) {
    return asker.plain().query(new Query.FindLock(asker.session(), file, EXCLUSIVE));
  }

  @Test
  void onlyAConflictEndsAStaleSession() {
    start(TIMEOUT);
    Holder locked = locker("locked");
    Holder tested = locker("tested");
    Holder idleLocker = locker("idle locker");
    Holder read = writer("read");
    Holder changed = writer("changed");
    Holder prefetched = writer("prefetched");
    Holder inherited = locker("inherited");
    awaitTimeout();

    LeasingClient other = cluster.newMount();
    assertThat(
            LeaseCodec.UNFLUSHED.decode(
                other.plain().callLeader(MessageKind.FLUSH_MOUNTS, ByteBuffer.allocate(0))))
        .extracting(AwaitedMount::session)
        .containsExactly(
            read.mount().session(), changed.mount().session(), prefetched.mount().session());
    other.query(new Query.Lookup(InodeId.ROOT, List.of(FileName.of("locked")), 100));
    assertThat(lock(other, locked.file())).as("at the first attempt").isEqualTo(Errno.OK);
    assertThat(holderOf(other, tested.file())).isEqualTo(new Answer.Lock(null));
    other.query(new Query.GetAttributes(read.file()));
    assertThat(other.plain().mutate(chmod(changed.file())).errno()).isEqualTo(Errno.OK);
    List.of(locked, tested, read, changed).forEach(LazyExpiryTest::assertEnded);

    cluster.stop(ONLY);
    cluster.sessionTimeout(ServerSettings.SESSION_DEFAULT).start(ONLY);
    assertThat(lock(other, inherited.file())).as("under a new leader").isEqualTo(Errno.OK);
    assertEnded(inherited);
    prefetched.mount().keepAlive();
    idleLocker.mount().keepAlive();
    assertThat(lock(other, idleLocker.file())).isEqualTo(Errno.EAGAIN);
  }

  @Test
  void mountWithoutDelegationsIsToldToRetryUntilAStaleOneIsRevoked() {
    start(TIMEOUT);
    Holder holder = locker("delegated");
    assertThat(delegate(holder)).isEqualTo(Errno.OK);
    LeasingClient old = cluster.newMount();
    Polling.until(
        PATIENCE,
        () -> {
          LeasedOutcome reply = old.mutate(new Mutation.SetLock(holder.file(), EXCLUSIVE));
          if (reply.outcome().errno() == Errno.OK) {
            return true;
          }
          assertThat(reply.inTheWay()).isNotEmpty();
          old.await(reply.inTheWay());
          return false;
        });
  }

  /** A client that is told to wait retries under a new number, which would leave a gap. */
  @Test
  void commandThatIsOutOfOrderIsNotToldToWaitForALease() {
    start(ServerSettings.SESSION_DEFAULT);
    Mutation change = chmod(writer("leased").file());
    LeasingClient other = cluster.newMount();
    Command lost = other.plain().next(change);

    LeasedOutcome reply = other.mutate(change);

    assertThat(reply.outcome().result()).isEqualTo(new Result.OutOfOrder(lost.sequence()));
    assertThat(reply.inTheWay()).isEmpty();
  }

  private static Errno delegate(Holder holder) {
    var acquire = new DelegationChange.Acquire(holder.file(), 1, List.of(EXCLUSIVE));
    return holder.mount().mutate(new Mutation.Delegation(acquire)).outcome().errno();
  }

  @Test
  void staleSessionsAreCountedInTheMetrics() {
    start(TIMEOUT);
    writer("file");
    Polling.untilAsserted(
        PATIENCE,
        () ->
            assertThat(cluster.server(ONLY).metrics().scrape())
                .contains("distfs_sessions_stale 1.0"));
  }
}
