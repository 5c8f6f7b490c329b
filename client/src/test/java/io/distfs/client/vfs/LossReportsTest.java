package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.distfs.client.call.HeldSync;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HurriedClock;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.Mutation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Which call reports which loss, and how often, whether or not another daemon takes over. Each cell
 * has a client of its own, so that no call consumes another's error.
 */
class LossReportsTest {
  /** An errno is reported once; with a star, again by the same call. */
  private static final String TABLE =
      """
      loss                 WRITE   FSYNC   CLOSE    FSYNC_OTHER  FSYNC_DIRECTORY  SYNCFS  UNMOUNT
      NONE                 -       -       -        -            -                -       -
      REFUSED_WHILE_OPEN   ENOSPC  ENOSPC  ENOSPC*  -            -                -       listed
      REFUSED_AFTER_CLOSE  ENOSPC  ENOSPC  ENOSPC*  EIO          EIO              EIO     listed
      REJECTED_IN_QUEUE    EIO     EIO     EIO*     EIO          EIO              EIO     listed
      EVICTED_IN_BUFFER    EIO     EIO     EIO*     EIO          EIO              EIO     listed
      EVICTED_IN_QUEUE     EIO     EIO     EIO*     EIO          EIO              EIO     listed
      EXPIRED              -       -       -        -            -                -       -
      DAEMON_DIED          -       -       -        -            -                -       -
      OLD_DAEMON_DIED      EIO     EIO     EIO*     EIO          EIO              EIO     listed
      """;

  private static final byte[] SMALL = TestClient.random(1, 100);
  private static final byte[] LARGE = TestClient.random(2, 200_000);
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final long PLENTY_BYTES = 1L << 40;

  enum Loss {
    NONE,
    REFUSED_WHILE_OPEN,
    REFUSED_AFTER_CLOSE,
    REJECTED_IN_QUEUE,
    EVICTED_IN_BUFFER,
    EVICTED_IN_QUEUE,
    EXPIRED,
    DAEMON_DIED,
    OLD_DAEMON_DIED
  }

  enum Call {
    WRITE,
    FSYNC,
    CLOSE,
    FSYNC_OTHER,
    FSYNC_DIRECTORY,
    SYNCFS,
    UNMOUNT
  }

  private final FakeCluster cluster = new FakeCluster(1);
  private final HurriedClock clock = new HurriedClock();
  private boolean unmounted;
  private TestDaemon daemon;
  private DistfsVfs vfs;
  private Vfs.OpenFile file;
  private Vfs.OpenFile other;

  static List<Arguments> cells() {
    List<String[]> rows = TABLE.lines().map(line -> line.split(" +", -1)).toList();
    String[] calls = rows.getFirst();
    List<Arguments> cells = new ArrayList<>();
    for (String[] row : rows.subList(1, rows.size())) {
      for (int column = 1; column < calls.length; column++) {
        cells.add(Arguments.of(row[0], calls[column], false, row[column]));
        cells.add(Arguments.of(row[0], calls[column], true, row[column]));
      }
    }
    assertThat(cells).hasSize(2 * Loss.values().length * Call.values().length);
    return cells;
  }

  @BeforeEach
  void mount() {
    cluster.spareBytes(PLENTY_BYTES);
    daemon = new TestDaemon(cluster, clock);
    vfs = daemon.vfs;
    file = create("file", 1);
    other = create("other", 2);
    vfs.openDirectory(InodeId.ROOT);
    daemon.journal.put(new StateRecord.DirectoryHandle(3, 0, InodeId.ROOT));
    vfs.syncAll();
  }

  @AfterEach
  void unmount() {
    clock.run(1);
    if (!unmounted) {
      unmounted = true;
      vfs.release(file);
      vfs.close(LIMIT);
    }
  }

  @ParameterizedTest(name = "{0}, {1}, take-overs {2}: {3}")
  @MethodSource("cells")
  void callReportsWhatTheTableSays(Loss loss, Call call, boolean takesOver, String expected) {
    causeAndHeal(loss);

    assertThat(outcome(call, takesOver)).as("first call").isEqualTo(expected.replace("*", ""));
    if (call != Call.UNMOUNT) {
      assertThat(outcome(call, takesOver))
          .as("second call")
          .isEqualTo(expected.endsWith("*") ? expected.replace("*", "") : "-");
    }
  }

  /** The barrier reports a failed upload to one change only, which must not ignore it. */
  @Test
  void writeThatRemovesACapabilityReportsTheLossOfAClosedFile() {
    vfs.setXattr(
        other.inode(),
        ByteString.of("security.capability"),
        ByteString.of("x"),
        0,
        Credentials.ROOT);
    cause(Loss.REFUSED_AFTER_CLOSE);

    assertThatThrownBy(() -> vfs.dropCapability(other.inode()))
        .hasMessageContainingAll("ENOSPC", "closed before this change");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theLossOfAClosedFileFailsOneWriteToAnother(boolean takesOver) {
    causeAndHeal(Loss.REFUSED_AFTER_CLOSE);
    assertThat(outcome(Call.WRITE, takesOver)).isEqualTo("ENOSPC");

    TestClient.assertErrno(Errno.ENOSPC, () -> vfs.write(other, 0, ByteBuffer.wrap(SMALL)));
    assertThat(vfs.write(other, 0, ByteBuffer.wrap(SMALL))).isEqualTo(SMALL.length);
  }

  @Test
  void aSyncWhoseErrorIsDiscardedLeavesTheLossToBeReported() {
    causeAndHeal(Loss.EVICTED_IN_QUEUE);
    HeldSync discarding = new HeldSync(LIMIT, () -> false);

    TestClient.assertErrno(Errno.EIO, () -> discarding.run(vfs::syncAll));

    TestClient.assertErrno(Errno.EIO, vfs::syncAll);
    vfs.syncAll();
  }

  private void causeAndHeal(Loss loss) {
    cause(loss);
    await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(2))
        .until(() -> daemon.state().all(StateRecord.Dirty.class).isEmpty());
    heal();
  }

  private void cause(Loss loss) {
    switch (loss) {
      case NONE -> {
        write(LARGE);
        vfs.syncAll();
      }
      case REFUSED_WHILE_OPEN -> {
        fillCluster();
        write(LARGE);
        clock.run(10);
      }
      case REFUSED_AFTER_CLOSE -> {
        drop(BlockPiece.class);
        write(LARGE);
        vfs.flush(file); // of a duplicate: the open stays
        cluster.blocks.full.add(new ServerId(1));
        drop(Void.class);
        clock.run(10);
      }
      case REJECTED_IN_QUEUE -> {
        cluster.refuse(_ -> true);
        write(SMALL);
        vfs.flush(file);
        clock.run(1);
      }
      case EVICTED_IN_BUFFER -> {
        write(LARGE);
        evictSession();
      }
      case EVICTED_IN_QUEUE -> {
        write(SMALL);
        vfs.flush(file);
        evictSession();
      }
      case EXPIRED -> {
        write(LARGE);
        cluster.forgetSessions();
        learnOfTheEnd();
      }
      case DAEMON_DIED -> {
        write(LARGE);
        replaceDaemon(daemon.kill());
      }
      case OLD_DAEMON_DIED -> {
        write(LARGE);
        replaceDaemon(daemon.kill().copyWithoutReplay());
      }
    }
  }

  private void fillCluster() {
    cluster.spareBytes(0);
    clock.advance(Duration.ofSeconds(1)); // the free space is cached for that long
  }

  private void evictSession() {
    cluster.evictSessions();
    learnOfTheEnd();
  }

  private void learnOfTheEnd() {
    var _ = vfs.metadata().session().submit(new Mutation.NoteReads(List.of()));
  }

  private void drop(Class<?> kind) {
    cluster.faults =
        message ->
            kind.isInstance(message) ? FakeCluster.Fault.LOSE_REQUEST : FakeCluster.Fault.NONE;
  }

  private void heal() {
    cluster.blocks.full.clear();
    cluster.spareBytes(PLENTY_BYTES);
    cluster.refuse(_ -> false);
    clock.advance(Duration.ofSeconds(1));
    clock.run(1);
  }

  private String outcome(Call call, boolean takesOver) {
    if (takesOver) {
      daemon.resumable.freeze(Deadline.in(ClientClock.system(), LIMIT));
      replaceDaemon(daemon.journal.copy());
    }
    try {
      switch (call) {
        case WRITE -> write(SMALL);
        case FSYNC -> vfs.sync(file, false);
        case CLOSE -> vfs.flush(file);
        case FSYNC_OTHER -> vfs.sync(other, false);
        case FSYNC_DIRECTORY -> vfs.syncDirectory(InodeId.ROOT);
        case SYNCFS -> vfs.syncAll();
        case UNMOUNT -> unmount();
      }
    } catch (FsException e) {
      return e.errno().name();
    }
    return unmounted && !vfs.unsavedFiles().isEmpty() ? "listed" : "-";
  }

  /** The successor gets a copy of the journal, which the old daemon's threads cannot change. */
  private void replaceDaemon(MemoryJournal left) {
    ResumableClient.Reopened reopened = daemon.replace(left);
    vfs = daemon.vfs;
    file = Objects.requireNonNull(reopened.files().get(1L));
    other = Objects.requireNonNull(reopened.files().get(2L));
  }

  private Vfs.OpenFile create(String name, long handle) {
    Vfs.OpenFile created =
        vfs.create(
            InodeId.ROOT, FileName.of(name), NewMode.of(0644), TestClient.CREATE, Credentials.ROOT);
    daemon.journal.put(new StateRecord.FileHandle(handle, 0, daemon.resumable.describe(created)));
    return created;
  }

  private void write(byte[] bytes) {
    int _ = vfs.write(file, 0, ByteBuffer.wrap(bytes));
  }
}
