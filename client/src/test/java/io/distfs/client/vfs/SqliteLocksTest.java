package io.distfs.client.vfs;

import static io.distfs.client.vfs.TestClient.assertErrno;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distfs.client.fake.FakeCluster;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileLock.Kind;
import io.distfs.shared.fs.FileLock.Mode;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The locks that SQLite takes, from two clients. An owner stands for a process. */
class SqliteLocksTest {
  private static final String WAL = "SQLite format 3\0\20\0\2\2";
  private static final String ROLLBACK = "SQLite format 3\0\20\0\1\1";
  private static final String ENCRYPTED = "a salt, and the rest";

  private final FakeCluster cluster = new FakeCluster(3);
  @AutoClose private final TestClient one = new TestClient(cluster);
  @AutoClose private final TestClient two = new TestClient(cluster);

  private Vfs.OpenFile database(String header) {
    Vfs.OpenFile file = one.create("db");
    one.write(file, 0, header.getBytes(StandardCharsets.US_ASCII));
    return file;
  }

  private static void connect(TestClient client, Vfs.OpenFile database, long owner) {
    FileLock shared = new FileLock(Kind.RECORD, Mode.SHARED, 0x4000_0002, 0x4000_01ff, owner, 1);
    client.vfs.lock(database, shared, false);
  }

  private static void map(TestClient client, Vfs.OpenFile index, long owner) {
    client.vfs.lock(index, new FileLock(Kind.RECORD, Mode.SHARED, 128, 128, owner, 1), false);
  }

  @Test
  void anotherClientIsRefusedUntilTheLastConnectionHasEnded() {
    Vfs.OpenFile mine = database(WAL);
    connect(one, mine, 1);
    Vfs.OpenFile theirs = two.open("db");
    assertErrno(Errno.EAGAIN, () -> connect(two, theirs, 1));
    connect(one, mine, 2);
    one.vfs.unlockAll(mine, 1);
    assertErrno(Errno.EAGAIN, () -> connect(two, theirs, 1));
    one.vfs.lock(mine, new FileLock(Kind.RECORD, Mode.UNLOCK, 0, Long.MAX_VALUE, 2, 1), false);
    assertThat(cluster.locks(mine.inode())).isEmpty();

    connect(two, theirs, 1);
    connect(two, theirs, 2);
    assertErrno(Errno.EAGAIN, () -> connect(one, mine, 1));
  }

  @Test
  void aClientThatIsOvertakenBeforeItHasSetItsMarkerIsRefused() {
    Vfs.OpenFile mine = database(WAL);
    one.vfs.sync(mine, false);
    Vfs.OpenFile theirs = two.open("db");
    cluster.faults =
        request -> {
          if (request instanceof Command command
              && command.mutation() instanceof Mutation.SetLock set
              && set.lock().start() > Integer.MAX_VALUE) {
            cluster.faults = _ -> FakeCluster.Fault.NONE;
            CompletableFuture.runAsync(() -> connect(two, theirs, 1)).join();
          }
          return FakeCluster.Fault.NONE;
        };
    assertErrno(Errno.EAGAIN, () -> connect(one, mine, 1));
    connect(two, theirs, 2);
  }

  @Test
  void anAdmissionThatFailsLeavesNoLock() {
    Vfs.OpenFile mine = database(WAL);
    one.vfs.sync(mine, false);
    Vfs.OpenFile theirs = two.open("db");
    cluster.faults =
        request -> {
          if (request instanceof Query.FindLock && cluster.locks(mine.inode()).size() == 2) {
            throw new FsException(Errno.EIO, "injected after the marker is set");
          }
          return FakeCluster.Fault.NONE;
        };
    assertErrno(Errno.EIO, () -> connect(two, theirs, 1));
    assertThat(cluster.locks(mine.inode())).isEmpty();
  }

  @Test
  void readersOfADatabaseWithARollbackJournalShareIt() {
    Vfs.OpenFile mine = database(ROLLBACK);
    connect(one, mine, 1);
    connect(two, two.open("db"), 1);
    assertThat(cluster.locks(mine.inode())).hasSize(2);
  }

  @Test
  void theIndexOfAnEncryptedDatabaseIsRefused() {
    connect(one, database(ENCRYPTED), 1);
    map(one, one.create("db-shm"), 1);
    connect(two, two.open("db"), 1);
    assertErrno(Errno.EAGAIN, () -> map(two, two.open("db-shm"), 1));
  }

  @Test
  void otherProgramsShareTheSameByte() {
    FileLock whole = new FileLock(Kind.RECORD, Mode.SHARED, 0, Long.MAX_VALUE, 1, 1);
    one.vfs.lock(one.create("other"), whole, false);
    two.vfs.lock(two.open("other"), whole, false);
    Vfs.OpenFile table = one.create("table");
    map(one, table, 1);
    map(two, two.open("table"), 1);
    assertThat(cluster.locks(table.inode())).hasSize(2);
  }

  @Test
  void aConnectionOfALostSessionCannotWriteToItsLog() {
    cluster.leases.letsWrite = false; // so the creates below wait for the leader
    connect(one, database(WAL), 1);
    Vfs.OpenFile log = one.create("db-wal");
    Vfs.OpenFile other = one.create("other");
    one.vfs.syncAll();
    cluster.forgetSessions();
    Throwable _ = catchThrowable(() -> one.create("fails, unless a keep-alive finds out first"));
    one.create("waits for the next session");

    assertErrno(Errno.EIO, () -> one.write(log, 0, new byte[] {1}));
    one.write(other, 0, new byte[] {1});
    one.write(one.open("db-wal"), 0, new byte[] {1});
  }
}
