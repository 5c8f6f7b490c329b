package io.distfs.client.vfs;

import static io.distfs.client.vfs.TestClient.assertErrno;
import static io.distfs.client.vfs.TestClient.assertReadElsewhere;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.call.CompoundCall;
import io.distfs.client.call.HeldSync;
import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HurriedClock;
import io.distfs.client.journal.ChangeJournal;
import io.distfs.client.journal.InheritedState;
import io.distfs.client.journal.ReplayRecord;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.meta.MetaSession;
import io.distfs.client.meta.MetadataClient;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Acknowledged changes outlive their daemon and their session. */
final class ReplayTest {
  private static final byte[] SMALL = TestClient.random(1, 100);
  private static final byte[] LARGE = TestClient.random(2, 200_000);
  private static final byte[] OTHER = TestClient.random(3, 50);
  private static final int RESERVED_BYTES = 100_000;
  private static final Timestamp OLD = new Timestamp(1_000_000_000, 0);
  private static final AttributeChange BACKDATE =
      AttributeChange.ofTimes(null, new AttributeChange.TimeChange.At(OLD));
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final FakeCluster cluster = new FakeCluster(1);
  private final HurriedClock clock = new HurriedClock();
  private boolean isEvicted;
  private TestDaemon daemon;
  private TestClient client;

  @TempDir Path rescue;

  /** What befalls a mount with unsent changes. */
  enum End {
    DAEMON,
    SESSION,
    BOTH
  }

  @BeforeEach
  void mount() {
    cluster.spareBytes(1L << 40);
    daemon = new TestDaemon(cluster, clock, rescue);
    client = new TestClient(daemon.vfs);
    assertThat(client.names(InodeId.ROOT)).isEmpty(); // so names are known to be free
    save("old", OTHER);
    client.vfs.syncAll();
  }

  @AfterEach
  void unmount() {
    heal();
    client.vfs.close(LIMIT);
  }

  @ParameterizedTest
  @EnumSource
  void namesAttributesAndContentArrive(End end) {
    save("small", SMALL);
    rename("small", "old");
    save("uploaded", LARGE);
    awaitRecord(record -> record instanceof ReplayRecord.Change change && change.hasBlocks());
    lose(BlockPiece.class::isInstance, FakeCluster.Fault.LOSE_REQUEST);
    InodeId closed = save("part", LARGE);
    var _ = client.vfs.setAttributes(closed, BACKDATE, Credentials.ROOT);
    rename("part", "closed");

    survive(end, _ -> {});

    assertNothingIsLost();
    assertThat(client.names(InodeId.ROOT)).containsExactlyInAnyOrder("old", "uploaded", "closed");
    assertReadElsewhere(cluster, "old", SMALL);
    assertReadElsewhere(cluster, "uploaded", LARGE);
    assertReadElsewhere(cluster, "closed", LARGE);
    assertThat(cluster.attributes(closed).times().mtime()).isEqualTo(OLD);
  }

  @ParameterizedTest
  @EnumSource
  void anOpenFileKeepsItsBufferedBytesAndItsDescriptor(End end) {
    Vfs.OpenFile file = client.create("open");
    daemon.journal.put(new StateRecord.FileHandle(1, 0, daemon.resumable.describe(file)));
    client.write(file, 0, LARGE);
    client.write(file, 70_000, SMALL);
    var _ = client.vfs.setAttributes(file.inode(), BACKDATE, Credentials.ROOT);

    ResumableClient.Reopened reopened = survive(end, _ -> {});

    Vfs.OpenFile same = reopened.files().getOrDefault(1L, file);
    byte[] expected = ByteBuffer.wrap(LARGE.clone()).put(70_000, SMALL).array();
    assertThat(client.read(same, 0, LARGE.length + 1)).isEqualTo(expected);
    client.vfs.sync(same, false);
    assertThat(cluster.attributes(file.inode()).times().mtime()).isEqualTo(OLD);
    assertNothingIsLost();
  }

  @ParameterizedTest
  @EnumSource
  void whatWasAppliedWithoutAResponseIsNotAppliedAgain(End end) {
    Vfs.OpenFile log = client.append("old");
    client.write(log, 0, SMALL);
    client.vfs.flush(log);
    rename("old", "log");
    lose(Command.class::isInstance, FakeCluster.Fault.LOSE_REPLY);
    var _ = metadata().session().dirty().push();
    await().until(() -> cluster.attributes(log.inode()).size() > OTHER.length);
    client.write(log, 0, LARGE);

    survive(end, _ -> {});

    assertNothingIsLost();
    assertReadElsewhere(cluster, "log", joined(OTHER, SMALL, LARGE));
  }

  @Test
  void anAppendCountsWholeOrNotAtAll() {
    Vfs.OpenFile log = client.append("old");
    client.write(log, 0, SMALL);
    List<MemoryJournal> moments = new CopyOnWriteArrayList<>();
    MemoryJournal first = daemon.journal;
    first.onPut = _ -> moments.add(first.copy());
    CompoundCall.run(7, () -> client.write(log, 0, LARGE));
    first.onPut = _ -> {};
    List<Boolean> areApplied = new ArrayList<>();
    for (MemoryJournal moment : moments) {
      var left = new ChangeJournal(moment);
      left.inherit(new InheritedState(1, List.copyOf(moment.records().values())));
      left.resume();
      long bytes =
          left.backlog().bufferedChunks().stream()
              .mapToLong(chunk -> chunk.ranges().getFirst().length())
              .sum();
      areApplied.add(left.requests().find(7) != null);
      assertThat(bytes).isEqualTo(SMALL.length + (areApplied.getLast() ? LARGE.length : 0));
    }
    assertThat(areApplied).startsWith(false, false, false).endsWith(true, true);
  }

  @Test
  void aTornAppendAloneLeavesNoNumberToBeUsedTwice() {
    Vfs.OpenFile log = client.append("old");
    List<MemoryJournal> moments = new CopyOnWriteArrayList<>();
    MemoryJournal first = daemon.journal;
    first.onPut =
        record -> {
          if (record instanceof ReplayRecord.Chunk) {
            moments.add(first.copy());
          }
        };
    client.write(log, 0, LARGE);

    var _ = succeed(moments.getFirst());

    await()
        .until(() -> cluster.applied().stream().anyMatch(Mutation.ResumeSession.class::isInstance));
    rename("old", "moved");
    assertNothingIsLost();
    assertReadElsewhere(cluster, "moved", OTHER);
  }

  @Test
  void aPredictionThatIncludesAnotherMountsChangeIsNotExpected() {
    Vfs.OpenFile file = client.append("old");
    client.write(file, 0, SMALL);
    Attributes before = cluster.attributes(file.inode());
    var write = new Mutation.WriteData(file.inode(), List.of(), List.of(), OLD);
    ChangeJournal changes = metadata().changes();
    long position = changes.nextPosition();
    List<Attributes> after = List.of(before.withVersion(before.version() + 2));

    changes.addChange(
        metadata().session(),
        new ReplayRecord.Change(position, position, write, after, List.of(), 0),
        true);

    assertThat(changeOf(Mutation.WriteData.class).after().getFirst().version())
        .isEqualTo(before.version() + 1);
  }

  @Test
  void aSuccessorKnowsWhichRequestsHaveTakenEffect() {
    CompoundCall.run(1, () -> rename("old", "answered"));
    daemon.resumable.answered(1);
    CompoundCall.run(2, () -> save("created", SMALL));
    CompoundCall.run(3, () -> client.lookup("created"));

    survive(End.DAEMON, _ -> {});

    assertThat(daemon.resumable.applied(1)).isNull();
    assertThat(daemon.resumable.applied(2))
        .isEqualTo(new ReplayRecord.Applied(2, client.lookup("created").inode()));
    assertThat(daemon.resumable.applied(3)).isNull();
  }

  @Test
  void aRequestWhoseChangeIsNotRedoneNeitherSucceedsNorRunsAgain() {
    CompoundCall.run(1, () -> rename("old", "moved"));
    isEvicted = true;
    survive(End.BOTH, _ -> {});
    assertErrno(Errno.EIO, () -> daemon.resumable.applied(1));
  }

  @Test
  void aHeldSyncDoesNotWaitForAReplayBeyondItsLimit() {
    save("new", SMALL);
    var _ = succeed(daemon.kill(), Command.class::isInstance);
    var sync = new HeldSync(Duration.ofMillis(100), () -> true);
    assertThat(CompletableFuture.runAsync(() -> sync.run(client.vfs::syncAll)))
        .failsWithin(Duration.ofSeconds(20))
        .withThrowableThat()
        .withMessageContaining("ETIMEDOUT");
  }

  @ParameterizedTest
  @EnumSource(names = {"SESSION", "BOTH"})
  void anUnrelatedFileInTheDirectoryIsNoConflict(End end) {
    save("first", SMALL);
    var _ = client.vfs.setAttributes(InodeId.ROOT, BACKDATE, Credentials.ROOT);
    save("second", SMALL);

    survive(end, other -> other.vfs.release(other.create("unrelated")));

    assertNothingIsLost();
    assertReadElsewhere(cluster, "second", SMALL);
    assertThat(cluster.attributes(InodeId.ROOT).times().mtime()).isNotEqualTo(OLD);
  }

  @ParameterizedTest
  @EnumSource(names = {"SESSION", "BOTH"})
  void aRedoStopsAtANameThatIsTaken(End end) throws IOException {
    save("before", SMALL);
    save("taken", SMALL);
    save("after", LARGE);

    survive(end, other -> other.vfs.release(other.create("taken")));

    assertThat(client.names(InodeId.ROOT)).containsExactlyInAnyOrder("old", "before", "taken");
    assertReadElsewhere(cluster, "before", SMALL);
    assertReadElsewhere(cluster, "taken", new byte[0]);
    assertThat(rescued()).contains(SMALL, LARGE);
  }

  /** What this mount does to a file that another changes after the session has ended. */
  enum Use {
    OVERWRITE,
    REPLACE,
    MOVE,
    REMOVE
  }

  @ParameterizedTest
  @EnumSource
  void anotherMountsChangeIsNeverOverwrittenMovedOrRemoved(Use use) {
    switch (use) {
      case OVERWRITE -> client.write(client.append("old"), 0, LARGE);
      case REPLACE -> {
        save("new", SMALL);
        rename("new", "old");
      }
      case MOVE -> rename("old", "moved");
      case REMOVE -> client.vfs.unlink(InodeId.ROOT, FileName.of("old"), Credentials.ROOT);
    }

    survive(End.SESSION, ReplayTest::appendToOld);

    assertReadElsewhere(cluster, "old", joined(OTHER, OTHER));
    assertThat(client.vfs.unsavedFiles()).isNotEmpty();
  }

  @Test
  void nothingIsRedoneAfterAnEviction() throws IOException {
    save("new", SMALL);
    isEvicted = true;
    survive(End.SESSION, _ -> {});
    assertOnlyRescued();
  }

  @Test
  void nothingIsRedoneBelowTheFeatureLevel() throws IOException {
    save("new", SMALL);
    cluster.level = 16;
    survive(End.SESSION, _ -> {});
    assertOnlyRescued();
  }

  @ParameterizedTest
  @EnumSource(names = {"SESSION", "BOTH"})
  void nothingIsRedoneThatWasMadeUnderALock(End end) throws IOException {
    Vfs.OpenFile guard = client.append("old");
    daemon.journal.put(new StateRecord.FileHandle(1, 0, daemon.resumable.describe(guard)));
    client.vfs.lock(
        guard,
        new FileLock(FileLock.Kind.FLOCK, FileLock.Mode.EXCLUSIVE, 0, Long.MAX_VALUE, 1, 1),
        false);
    save("new", SMALL);
    survive(end, _ -> {});
    assertOnlyRescued();
  }

  @Test
  void aDamagedRecordIsRescuedWithAllAfterIt() throws IOException {
    save("before", SMALL);
    rename("old", "moved");
    save("after", OTHER);
    daemon.journal = daemon.journal.copy();
    ReplayRecord.Change damaged = changeOf(Mutation.Rename.class);
    daemon.journal.remove(damaged.key());
    daemon.journal.put(new ReplayRecord.Damaged(1, damaged.order()));

    survive(End.DAEMON, _ -> {});

    assertThat(client.names(InodeId.ROOT)).containsExactlyInAnyOrder("old", "before");
    assertThat(rescued()).contains(OTHER);
    assertThat(client.vfs.unsavedFiles()).isNotEmpty();
  }

  @Test
  void afterOneDeathInAReplayEachRecordIsTriedAlone() {
    save("new", SMALL);
    rename("old", "moved");
    long renamed = changeOf(Mutation.Rename.class).position();
    MemoryJournal left = daemon.kill();
    left.put(new ReplayRecord.Attempt(changeOf(Mutation.MakeNode.class).position(), 3, false));
    List<StateRecord> written = new CopyOnWriteArrayList<>();
    left.onPut = written::add;

    var _ = succeed(left);

    assertNothingIsLost();
    assertThat(written).contains(new ReplayRecord.Attempt(renamed, 1, true));
  }

  @Test
  void aRecordThatHasKilledTwoSuccessorsIsRescuedWithAllAfterIt() throws IOException {
    save("before", SMALL);
    rename("old", "moved");
    save("after", OTHER);
    daemon.journal = daemon.journal.copy();
    daemon.journal.put(
        new ReplayRecord.Attempt(changeOf(Mutation.Rename.class).position(), 1, true));

    survive(End.DAEMON, _ -> {});

    assertThat(client.names(InodeId.ROOT)).containsExactlyInAnyOrder("old", "before");
    assertThat(rescued()).contains(OTHER);
  }

  @ParameterizedTest
  @EnumSource
  void aReservationArrives(End end) {
    Vfs.OpenFile created = client.create("reserved");
    client.vfs.allocate(created, 0, 0, RESERVED_BYTES);
    client.write(created, 0, SMALL);
    Vfs.OpenFile old = client.append("old");
    client.vfs.allocate(old, 0, 0, RESERVED_BYTES);

    survive(end, _ -> {});

    awaitNoDirtyMark();
    assertNothingIsLost();
    assertReadElsewhere(cluster, "reserved", Arrays.copyOf(SMALL, RESERVED_BYTES));
    assertReadElsewhere(cluster, "old", Arrays.copyOf(OTHER, RESERVED_BYTES));
    assertThat(client.vfs.getAttributes(old.inode()).size()).isEqualTo(RESERVED_BYTES);
  }

  @ParameterizedTest
  @EnumSource
  void aReservationThatWasAppliedWithoutAResponseIsNoConflict(End end) {
    Vfs.OpenFile file = client.append("old");
    lose(carries(Mutation.Allocate.class), FakeCluster.Fault.LOSE_REPLY);
    client.vfs.allocate(file, 0, 0, RESERVED_BYTES);
    await().until(() -> cluster.attributes(file.inode()).size() > OTHER.length);

    survive(end, _ -> {});

    awaitNoDirtyMark();
    assertNothingIsLost();
    assertThat(cluster.attributes(file.inode()).size()).isEqualTo(RESERVED_BYTES);
  }

  @ParameterizedTest
  @EnumSource(names = {"SESSION", "BOTH"})
  void aReservationDoesNotExtendWhatAnotherMountHasWritten(End end) {
    Vfs.OpenFile file = client.append("old");
    lose(carries(Mutation.Allocate.class), FakeCluster.Fault.LOSE_REQUEST);
    client.vfs.allocate(file, 0, 0, RESERVED_BYTES);

    survive(end, ReplayTest::appendToOld);

    assertThat(client.vfs.unsavedFiles())
        .anyMatch(line -> line.startsWith("inode " + file.inode()));
    assertReadElsewhere(cluster, "old", joined(OTHER, OTHER));
  }

  @ParameterizedTest
  @CsvSource({"SESSION, 100", "SESSION, 200000", "BOTH, 100", "BOTH, 200000"})
  void writesToAnUnlinkedFileAreRescuedAlone(End end, int bytes) throws IOException {
    Vfs.OpenFile scratch = client.create("scratch");
    client.vfs.unlink(InodeId.ROOT, FileName.of("scratch"), Credentials.ROOT);
    client.vfs.syncAll();
    byte[] written = TestClient.random(4, bytes);
    client.write(scratch, 0, written);
    save("closed", SMALL);
    client.write(client.create("open"), 0, LARGE);

    survive(end, _ -> cluster.collectOrphans());

    assertReadElsewhere(cluster, "closed", SMALL);
    assertReadElsewhere(cluster, "open", LARGE);
    assertThat(rescued()).contains(written).doesNotContain(SMALL, LARGE);
  }

  @Test
  void aConflictingWriteStopsTheRedoThoughItsFileIsRemovedLater() {
    Vfs.OpenFile file = client.append("old");
    client.write(file, 0, SMALL);
    client.vfs.flush(file);
    save("marker", SMALL);
    client.vfs.unlink(InodeId.ROOT, FileName.of("old"), Credentials.ROOT);

    survive(End.SESSION, ReplayTest::appendToOld);

    assertThat(client.names(InodeId.ROOT)).containsExactly("old");
  }

  @ParameterizedTest
  @EnumSource(names = {"SESSION", "BOTH"})
  void anAdopterThatEndsWithoutAResponsePassesTheInodeIdsOn(End end) {
    save("new", SMALL);
    endSessionAndLoseResponse(Mutation.AdoptSession.class);
    await()
        .until(() -> cluster.applied().stream().anyMatch(Mutation.AdoptSession.class::isInstance));

    survive(end, _ -> {});

    assertNothingIsLost();
    assertReadElsewhere(cluster, "new", SMALL);
  }

  @ParameterizedTest
  @EnumSource(names = {"SESSION", "BOTH"})
  void aSecondEndDuringARedoThatSkipsAStepLosesNothing(End end) {
    InodeId first = save("first", SMALL);
    var _ = client.vfs.setAttributes(InodeId.ROOT, BACKDATE, Credentials.ROOT);
    save("second", SMALL);
    cluster.forgetSessions();
    InodeId _ = cluster.plant("unrelated");
    endSessionAndLoseResponse(Mutation.Redo.class);
    await().ignoreExceptions().until(() -> cluster.attributes(first).size() == SMALL.length);

    survive(end, _ -> {});

    assertNothingIsLost();
    assertReadElsewhere(cluster, "second", SMALL);
  }

  @Test
  void aReplayWaitsForSpaceThatIsBeingFreed() {
    client.write(client.create("open"), 0, LARGE);
    AtomicInteger requests = new AtomicInteger();
    cluster.blocks.full.add(new ServerId(1));

    var _ =
        succeed(
            daemon.kill(),
            message -> {
              if (message instanceof Query.RoomFor && requests.incrementAndGet() == 2) {
                cluster.blocks.full.clear();
              }
              return false;
            });

    assertNothingIsLost();
    assertReadElsewhere(cluster, "open", LARGE);
  }

  @Test
  void callsTimeOutWhileTheReplayCannotReachTheServers() {
    save("new", SMALL);
    lose(Command.class::isInstance, FakeCluster.Fault.LOSE_REQUEST);
    var _ = succeed(daemon.kill(), Command.class::isInstance);
    clock.run(100);
    assertErrno(Errno.ETIMEDOUT, () -> client.lookup("new"));
    heal();
    await().atMost(LIMIT).until(metadata().replays()::isOpen);
    assertReadElsewhere(cluster, "new", SMALL);
  }

  /** Returns when the changes are replayed. Another client acts first if the session ends. */
  private ResumableClient.Reopened survive(End end, Consumer<TestClient> meanwhile) {
    ResumableClient.Reopened reopened =
        new ResumableClient.Reopened(
            new InheritedState(0, List.of()), Map.of(), Map.of(), Set.of());
    MetaSession session = metadata().sessionForReplay();
    MemoryJournal left = end == End.SESSION ? daemon.journal : daemon.kill();
    if (end != End.SESSION) {
      daemon.resumable.leave();
    }
    if (end != End.DAEMON) {
      if (isEvicted) {
        cluster.evictSessions();
      }
      cluster.forgetSessions();
      // The mount must not be back before the other client has acted.
      lose(carries(Mutation.AdoptSession.class), FakeCluster.Fault.LOSE_REQUEST);
      try (TestClient other = TestClient.library(cluster)) {
        meanwhile.accept(other);
      }
    }
    if (end == End.SESSION) {
      session.abandon();
    } else {
      reopened = succeed(left);
    }
    heal();
    await().atMost(LIMIT).pollInterval(Duration.ofMillis(2)).until(metadata().replays()::isOpen);
    return reopened;
  }

  private void endSessionAndLoseResponse(Class<? extends Mutation> kind) {
    MetaSession session = metadata().sessionForReplay();
    lose(carries(kind), FakeCluster.Fault.LOSE_REPLY);
    cluster.forgetSessions();
    session.abandon();
  }

  private static Predicate<Object> carries(Class<? extends Mutation> kind) {
    return message -> message instanceof Command command && kind.isInstance(command.mutation());
  }

  private static void appendToOld(TestClient other) {
    Vfs.OpenFile file = other.append("old");
    other.write(file, 0, OTHER);
    other.vfs.release(file);
  }

  private ResumableClient.Reopened succeed(MemoryJournal left) {
    return succeed(left, _ -> false);
  }

  private ResumableClient.Reopened succeed(MemoryJournal left, Predicate<Object> isLost) {
    daemon.resumable.leave();
    lose(isLost, FakeCluster.Fault.LOSE_REQUEST);
    clock.run(1);
    var reopened = daemon.replace(left);
    client = new TestClient(daemon.vfs);
    return reopened;
  }

  private MetadataClient metadata() {
    return daemon.vfs.metadata();
  }

  private InodeId save(String name, byte[] bytes) {
    Vfs.OpenFile file = client.create(name);
    client.write(file, 0, bytes);
    client.vfs.flush(file);
    client.vfs.release(file);
    return file.inode();
  }

  private void rename(String from, String to) {
    client.vfs.rename(
        InodeId.ROOT, FileName.of(from), InodeId.ROOT, FileName.of(to), 0, Credentials.ROOT);
  }

  private void lose(Predicate<Object> isLost, FakeCluster.Fault fault) {
    cluster.faults = message -> isLost.test(message) ? fault : FakeCluster.Fault.NONE;
  }

  private void heal() {
    lose(_ -> false, FakeCluster.Fault.NONE);
    clock.run(1);
  }

  private void awaitRecord(Predicate<StateRecord> wanted) {
    await().until(() -> daemon.journal.records().values().stream().anyMatch(wanted));
  }

  /** The mark of a file with a reservation goes at the next tick. */
  private void awaitNoDirtyMark() {
    await().until(() -> daemon.state().all(StateRecord.Dirty.class).isEmpty());
  }

  private ReplayRecord.Change changeOf(Class<? extends Mutation> kind) {
    return daemon.state().all(ReplayRecord.Change.class).stream()
        .filter(change -> kind.isInstance(change.mutation()))
        .findFirst()
        .orElseThrow();
  }

  private void assertNothingIsLost() {
    client.vfs.syncAll();
    assertThat(client.vfs.unsavedFiles()).isEmpty();
    assertThat(daemon.journal.records().values())
        .noneMatch(ReplayRecord.Entry.class::isInstance)
        .noneMatch(StateRecord.Dirty.class::isInstance)
        .noneMatch(StateRecord.Errors.class::isInstance);
  }

  private void assertOnlyRescued() throws IOException {
    assertThat(client.names(InodeId.ROOT)).containsExactly("old");
    assertThat(rescued()).contains(SMALL);
  }

  private List<byte[]> rescued() throws IOException {
    List<byte[]> contents = new ArrayList<>();
    try (Stream<Path> all = Files.walk(rescue)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        contents.add(Files.readAllBytes(file));
      }
    }
    return contents;
  }

  private static byte[] joined(byte[]... parts) {
    ByteBuffer all = ByteBuffer.allocate(Arrays.stream(parts).mapToInt(part -> part.length).sum());
    Arrays.stream(parts).forEach(all::put);
    return all.array();
  }
}
