package io.distfs.server.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.rules.lock.LockQueue;
import io.distfs.rules.row.Limits;
import io.distfs.server.metadata.ReadGate;
import io.distfs.server.metadata.SimulatedLeader;
import io.distfs.server.metadata.SimulatedLeader.Sender;
import io.distfs.server.metadata.SimulatedSession;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.AwaitLock;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.LeasedKeepAlive;
import io.distfs.shared.message.LeasedQuery;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import io.distfs.shared.message.Recalled;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.wire.CommandCodec;
import io.distfs.shared.wire.LeaseCodec;
import io.distfs.shared.wire.LockCodec;
import io.distfs.shared.wire.QueryCodec;
import io.distfs.shared.wire.RecallCodec;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A read-only key cannot use up what writers need. */
final class ReadOnlyKeyTest {
  /** Past the deadline for reports, and the timeout of the eviction. */
  private static final long EVICTED_SECONDS =
      SimulatedLeader.TIMEOUT.toSeconds() * (OrphanDeadlines.TIMEOUTS + 2);

  private static final Mutation UNLINK =
      new Mutation.Unlink(InodeId.ROOT, FileName.of("file"), Credentials.ROOT);

  @TempDir private Path directory;
  private SimulatedLeader leader;
  private Sender readOnly;
  private Sender writable;
  private SimulatedSession reader;
  private SimulatedSession writer;
  private InodeId file;

  @BeforeEach
  void start() {
    leader = new SimulatedLeader(directory);
    readOnly = leader.enrol(Token.Role.READ_ONLY_MOUNT);
    writable = leader.enrol(Token.Role.MOUNT);
    reader = new SimulatedSession(leader, readOnly);
    writer = new SimulatedSession(leader, writable);
    file = writer.grantInode();
    assertThat(writer.create("file", file).errno()).isEqualTo(Errno.OK);
  }

  @AfterEach
  void stop() {
    leader.close();
  }

  @Test
  void sessionsAreBoundedPerKeyAndForAllKeys() {
    openAll(readOnly);
    assertThat(leader.facts().sessionCount()).isEqualTo(ReadOnlySessions.PER_KEY_MAX + 1);
    assertThatThrownBy(() -> new SimulatedSession(leader, readOnly))
        .hasMessageContaining("ENFILE: no session for this read-only key");

    for (int key = 0; key < Limits.SESSIONS_MAX / ReadOnlySessions.PER_KEY_MAX; key++) {
      openAll(leader.enrol(Token.Role.READ_ONLY_MOUNT));
    }

    assertThat(leader.facts().sessionCount()).isEqualTo(ReadOnlySessions.TOTAL_MAX + 1);
    assertThat(new SimulatedSession(leader, writable).keepAlive().hasRoom()).isTrue();
  }

  @Test
  void staleSessionsDoNotLockTheirKeyOut() {
    for (int i = 1; i < ReadOnlySessions.PER_KEY_MAX; i++) {
      var _ = new SimulatedSession(leader, readOnly).keepAlive();
    }
    pass(SimulatedLeader.TIMEOUT.toSeconds() + 5, () -> {});

    assertThat(leader.facts().hasSession(new SimulatedSession(leader, readOnly).id)).isTrue();
  }

  @Test
  void readersDoNotRaiseTheSpaceThatWriteBehindNeeds() {
    leader.freeBytes = 4L << 30;
    leader.tick();
    openAll(readOnly);
    assertThat(writer.keepAlive().hasRoom()).isTrue();

    openAll(writable);
    assertThat(writer.keepAlive().hasRoom()).isFalse();
  }

  @Test
  void grantsUseNoInodeNumbersAndCreatesAreRefused() {
    InodeId granted = reader.grantInode();

    assertThat(writer.grantInode().value()).isEqualTo(file.value() + 1);
    assertThat(reader.create("new", granted).errno()).isEqualTo(Errno.EROFS);
  }

  @Test
  void sessionThatNeverReportsIsEvicted() {
    unlink();
    pass(EVICTED_SECONDS, () -> {});

    assertThat(leader.facts().hasSession(reader.id)).isFalse();
    assertThat(leader.facts().inodes()).isEqualTo(1);
  }

  @Test
  void positionCountsAsAReport() {
    unlink();
    pass(
        EVICTED_SECONDS,
        () ->
            reader.keepAlive(
                new LeasedKeepAlive(reader.id, Generation.NONE, 0, false, 1, false, false)));

    assertThat(leader.facts().hasSession(reader.id)).isTrue();
    assertThat(leader.facts().inodes()).isEqualTo(1);
  }

  @Test
  void openFileIsKeptUntilSpaceIsShort() {
    unlink();
    assertThat(reader.reportHeld(file).errno()).isEqualTo(Errno.OK);
    pass(EVICTED_SECONDS, () -> {});
    assertThat(leader.facts().hasSession(reader.id)).isTrue();
    assertThat(leader.facts().inodes()).isEqualTo(2);

    leader.freeBytes = 1 << 20;
    pass(3, () -> reader.reportHeld(file));

    assertThat(leader.facts().inodes()).isEqualTo(1);
  }

  @Test
  void sessionThatKeepsAnOpenFileInAShortageIsEvicted() {
    unlink();
    assertThat(reader.reportHeld(file).errno()).isEqualTo(Errno.OK);
    leader.freeBytes = 1 << 20;
    pass(EVICTED_SECONDS, () -> {});

    assertThat(leader.facts().inodes()).isEqualTo(1);
  }

  @Test
  void abandonedSessionsDoNotPutCollectionOffForever() {
    Runnable abandon = () -> new SimulatedSession(leader, readOnly).reportHeld();
    pass(2 * SimulatedLeader.TIMEOUT.toSeconds(), abandon);
    unlink();
    assertThat(reader.reportHeld().errno()).isEqualTo(Errno.OK);
    pass(2 * SimulatedLeader.TIMEOUT.toSeconds(), abandon);

    assertThat(leader.facts().inodes()).isEqualTo(1);
  }

  @Test
  void claimedDentryTimeoutIsCapped() {
    var _ = reader.keepAlive();
    var query = new LeasedQuery(reader.id, Generation.NONE, new Query.GetAttributes(file));
    var _ = reader.call(MessageKind.LEASED_QUERY, LeaseCodec.QUERY.encode(query));
    var unlinked =
        leader.send(
            writable,
            MessageKind.MUTATE,
            CommandCodec.encode(new Command(writer.id, 3, 3, UNLINK)));
    var recalls =
        RecallCodec.RECALLS.decode(
            reader.call(
                MessageKind.AWAIT_RECALL, RecallCodec.AWAIT.encode(new AwaitRecall(reader.id))));
    var done = new Recalled.Done(recalls.recalls().getFirst().number(), Integer.MAX_VALUE);
    var _ =
        reader.call(
            MessageKind.RECALLED,
            RecallCodec.RECALLED.encode(new Recalled(reader.id, List.of(done))));
    assertThat(unlinked).isNotDone();

    pass(3, () -> {});

    assertThat(unlinked).isCompleted();
  }

  @Test
  void commandsAreRateLimited() {
    Mutation nothing = new Mutation.NoteReads(List.of());
    leader.tick();
    for (int i = 0; i < ReadOnlyThrottle.COMMANDS_PER_SECOND; i++) {
      var _ = reader.mutate(nothing);
    }
    assertThatThrownBy(() -> reader.mutate(nothing)).hasMessageContaining("EAGAIN");

    leader.tick();

    assertThat(reader.mutate(nothing).errno()).isEqualTo(Errno.OK);
  }

  @Test
  void flushesOfAllMountsAreRateLimited() {
    for (int i = 0; i < ReadOnlyThrottle.FLUSH_BURST; i++) {
      var _ = reader.call(MessageKind.FLUSH_MOUNTS, ByteBuffer.allocate(0));
    }
    assertThatThrownBy(() -> reader.call(MessageKind.FLUSH_MOUNTS, ByteBuffer.allocate(0)))
        .hasMessageContaining("EAGAIN");
  }

  @Test
  void queriesLeaveRoomInTheQueue() {
    for (int i = 0; i <= ReadGate.QUEUE_MAX; i++) {
      var _ = query(readOnly);
    }
    CompletableFuture<ByteBuffer> writers = query(writable);
    leader.commit();
    CompletableFuture<ByteBuffer> readers = query(readOnly);
    leader.commit();

    assertThat(writers).isCompleted();
    assertThat(readers).isCompleted();
  }

  @Test
  void locksLeaveRoomOnTheirFile() {
    assertThat(lock(reader, FileLock.Mode.SHARED, 100_000, 100_009)).isEqualTo(Errno.OK);
    for (int i = 1; i < Limits.LOCKS_INODE_MAX / 2; i++) {
      assertThat(lock(writer, FileLock.Mode.SHARED, 2L * i, 2L * i)).isEqualTo(Errno.OK);
    }

    assertThat(lock(reader, FileLock.Mode.SHARED, 0, 0)).isEqualTo(Errno.ENOLCK);
    assertThat(lock(reader, FileLock.Mode.UNLOCK, 100_005, 100_005)).isEqualTo(Errno.ENOLCK);
    assertThat(lock(reader, FileLock.Mode.UNLOCK, 0, Long.MAX_VALUE)).isEqualTo(Errno.OK);
  }

  @Test
  void lockWaitsLeaveRoomInTheQueue() {
    assertThat(lock(writer, FileLock.Mode.EXCLUSIVE, 0, 0)).isEqualTo(Errno.OK);
    leader.isPoolPaused = true;
    for (int i = 0; i < LockQueue.WAITS_MAX / LockQueue.WAITS_SESSION_MAX; i++) {
      SimulatedSession waiter = new SimulatedSession(leader, readOnly);
      for (int number = 1; number <= LockQueue.WAITS_SESSION_MAX; number++) {
        var _ = await(readOnly, waiter, number);
      }
    }
    assertThat(await(writable, new SimulatedSession(leader, writable), 1)).isNotDone();
  }

  private CompletableFuture<ByteBuffer> await(Sender from, SimulatedSession session, int number) {
    FileLock lock = new FileLock(FileLock.Kind.RECORD, FileLock.Mode.SHARED, 0, 0, number, 1);
    return leader.send(
        from,
        MessageKind.AWAIT_LOCK,
        LockCodec.AWAIT.encode(new AwaitLock(session.id, number, file, lock)));
  }

  private Errno lock(SimulatedSession by, FileLock.Mode mode, long start, long end) {
    FileLock lock = new FileLock(FileLock.Kind.RECORD, mode, start, end, 1, 1);
    return by.mutate(new Mutation.SetLock(file, lock)).errno();
  }

  private CompletableFuture<ByteBuffer> query(Sender from) {
    return leader.send(
        from, MessageKind.QUERY, QueryCodec.MESSAGE.encode(new Query.StatFilesystem()));
  }

  /** All at once, so that none is in the state when the next arrives. */
  private void openAll(Sender from) {
    for (int i = 0; i < ReadOnlySessions.PER_KEY_MAX + 10; i++) {
      var _ = leader.send(from, MessageKind.MUTATE, SimulatedSession.opening());
    }
    leader.commit();
  }

  private void unlink() {
    assertThat(writer.mutate(UNLINK).errno()).isEqualTo(Errno.OK);
    assertThat(writer.reportHeld().errno()).isEqualTo(Errno.OK);
  }

  /** Both sessions send keep-alives meanwhile. */
  private void pass(long seconds, Runnable eachSecond) {
    for (int i = 0; i < seconds; i++) {
      Stream.of(writer, reader).forEach(ReadOnlyKeyTest::keepAliveUnlessEvicted);
      eachSecond.run();
      leader.tick();
    }
  }

  private static void keepAliveUnlessEvicted(SimulatedSession session) {
    try {
      var _ = session.keepAlive();
    } catch (FsException e) {
      assertThat(e.errno()).isIn(Errno.EAGAIN, Errno.ESTALE);
    }
  }
}
