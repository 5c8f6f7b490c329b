package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.AwaitLock;
import io.distfs.shared.message.HeldLock;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.WithdrawLock;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.wire.LockCodec;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Locks are held and waited for over three servers while the leader goes. */
class ThreeServersLockTest {
  @AutoClose private InProcessCluster cluster;
  private TestClient holder;
  private TestClient waiter;
  private SessionId holding;
  private SessionId waiting;
  private InodeId file;

  @BeforeEach
  void start(@TempDir Path folder) {
    cluster = new InProcessCluster(folder).format(3, 0).startAll();
    holder = cluster.newClient();
    waiter = cluster.newClient();
    holding = holder.open();
    waiting = waiter.open();
    file = holder.create("file");
  }

  private static FileLock lock(FileLock.Mode mode) {
    return new FileLock(FileLock.Kind.RECORD, mode, 0, 99, 7, 4711);
  }

  private Errno set(TestClient client, FileLock.Mode mode) {
    return client.mutate(new Mutation.SetLock(file, lock(mode))).errno();
  }

  private AwaitLock.Verdict ask() {
    AwaitLock wish = new AwaitLock(waiting, 1, file, lock(FileLock.Mode.EXCLUSIVE));
    return LockCodec.VERDICT.decode(
        waiter.callLeader(MessageKind.AWAIT_LOCK, LockCodec.AWAIT.encode(wish)));
  }

  /** As a client waits: asks again at the end of each period. */
  private CompletableFuture<Void> await() {
    return CompletableFuture.runAsync(
        () -> {
          AwaitLock.Verdict verdict = ask();
          while (verdict == AwaitLock.Verdict.WAITING) {
            verdict = ask();
          }
          assertThat(verdict).isEqualTo(AwaitLock.Verdict.FREE);
        });
  }

  private HeldLock found() {
    Query query = new Query.FindLock(new SessionId(99), file, lock(FileLock.Mode.EXCLUSIVE));
    return Objects.requireNonNull(((Answer.Lock) holder.query(query)).holder());
  }

  @Test
  void heldLockSurvivesTheLeaderAndItsReleaseWakesWhoWaitsAtTheNext() throws Exception {
    assertThat(set(holder, FileLock.Mode.EXCLUSIVE)).isEqualTo(Errno.OK);
    assertThat(set(waiter, FileLock.Mode.EXCLUSIVE)).isEqualTo(Errno.EAGAIN);
    CompletableFuture<Void> free = await();
    cluster.stop(cluster.leader());
    assertThat(found()).isEqualTo(new HeldLock(holding, lock(FileLock.Mode.EXCLUSIVE)));
    assertThat(free).isNotDone();
    assertThat(set(holder, FileLock.Mode.UNLOCK)).isEqualTo(Errno.OK);
    free.get(30, TimeUnit.SECONDS);
    assertThat(set(waiter, FileLock.Mode.EXCLUSIVE)).isEqualTo(Errno.OK);
    assertThat(set(holder, FileLock.Mode.SHARED)).isEqualTo(Errno.EAGAIN);
    assertThat(found().session()).isEqualTo(waiting);
  }

  @Test
  void endOfASessionFreesItsLocksAndWakesWhoWaits() throws Exception {
    assertThat(set(holder, FileLock.Mode.EXCLUSIVE)).isEqualTo(Errno.OK);
    CompletableFuture<Void> free = await();
    holder.mutate(new Mutation.CloseSession());
    free.get(30, TimeUnit.SECONDS);
    assertThat(set(waiter, FileLock.Mode.EXCLUSIVE)).isEqualTo(Errno.OK);
  }

  @Test
  void withdrawnWaitIsAnswered() throws Exception {
    assertThat(set(holder, FileLock.Mode.EXCLUSIVE)).isEqualTo(Errno.OK);
    CompletableFuture<AwaitLock.Verdict> verdict = CompletableFuture.supplyAsync(this::ask);
    WithdrawLock withdraw = new WithdrawLock(waiting, 1);
    while (!verdict.isDone()) { // the first may overtake what it withdraws
      holder.callLeader(MessageKind.WITHDRAW_LOCK, LockCodec.WITHDRAW.encode(withdraw));
    }
    assertThat(verdict.join()).isEqualTo(AwaitLock.Verdict.WAITING);
  }
}
