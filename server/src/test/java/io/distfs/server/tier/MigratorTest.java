package io.distfs.server.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.apply.Scenario;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.FileRange;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Records;
import io.distfs.server.compaction.ReferenceIndexer;
import io.distfs.server.leader.WalkRig;
import io.distfs.server.leader.WalkSchedule;
import io.distfs.server.task.Step;
import io.distfs.server.task.WalkCheckpoint;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.health.Health;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.maintenance.BlockMove;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Walk;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.setting.SettingsOwner;
import io.distfs.shared.transport.MessageKind;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.wire.MoveCodec;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which events move data in the background, and how many rows that takes. */
final class MigratorTest {
  private static final int BLOCK = WalkRig.BLOCK;
  private static final int PAGE = 4096;
  private static final int EVENT_ROWS_MAX = 10_000;
  private static final StorageClass CODED = new StorageClass.Coded(2, 1);

  private final Path directory;
  private WalkRig rig;
  private Migrator migrator;
  private InodeId cold;
  private boolean movesFail;

  MigratorTest(@TempDir Path directory) {
    this.directory = directory;
    open("main", Level.SCALE);
  }

  private void open(String name, int level) {
    rig = new WalkRig(directory.resolve(name), level);
    migrator = newMigrator();
    cold = rig.make(InodeId.ROOT, "cold", FileType.DIRECTORY);
    set(InodeId.ROOT, Setting.CLASS_AFTER, 900);
    set(cold, Setting.CLASS, CODED.number());
  }

  @AfterEach
  void close() {
    rig.close();
  }

  private TierContext context() {
    UploadGate noStores =
        new UploadGate() {
          @Override
          public void admit(StorageClass.InStore store) {
            throw new AssertionError(store);
          }

          @Override
          public void record(StorageClass.InStore store) {
            throw new AssertionError(store);
          }
        };
    return new TierContext(
        rig.context,
        rig.newCompactor().packer(),
        new Mover(rig.context, (_, kind, request, _) -> carryOut(kind, request), noStores),
        rig.clock);
  }

  private CompletableFuture<ByteBuffer> carryOut(MessageKind kind, RpcClient.Outgoing request) {
    if (movesFail) {
      return CompletableFuture.failedFuture(new FsException(Errno.ETIMEDOUT, "no response"));
    }
    if (kind != MessageKind.BLOCK_MOVE) {
      return CompletableFuture.completedFuture(ByteBuffer.allocate(0));
    }
    BlockMove move = MoveCodec.ORDER.decode(request.header());
    return CompletableFuture.completedFuture(
        MoveCodec.ROW.encode(move.source().at(move.target(), List.of())));
  }

  private Migrator newMigrator() {
    Migrator task = new Migrator(context());
    rig.context.state().onApplied((commands, _) -> task.noteApplied(commands));
    rig.context.state().onDataEvent(task::note);
    return task;
  }

  private void set(InodeId owner, Setting setting, long value) {
    rig.send(new Mutation.ChangeSettings(SettingsOwner.of(owner), Map.of(setting, value)));
  }

  private void move(InodeId from, String name, InodeId to) {
    rig.send(
        new Mutation.Rename(from, FileName.of(name), to, FileName.of(name), 0, Credentials.ROOT));
  }

  /** Once a block has moved, a walk reads every extent of this file and its block. */
  private InodeId largeFile() {
    rig.file(cold, "moved", 1);
    InodeId file = rig.file(InodeId.ROOT, "large", EVENT_ROWS_MAX / 2);
    rig.settle(migrator);
    return file;
  }

  private void assertClass(InodeId file, StorageClass wanted) {
    assertThat(rig.blocksOf(file))
        .extracting(block -> block.location().storageClass())
        .containsOnly(wanted);
  }

  private void assertSettlesCheaply(InodeId file, StorageClass wanted) {
    assertThat(rig.settle(migrator)).isLessThan(EVENT_ROWS_MAX);
    assertClass(file, wanted);
  }

  @Test
  void writtenDataMovesOnceItIsCold() {
    InodeId large = largeFile();
    rig.write(large, 0, 1, BLOCK, BLOCK);
    rig.write(large, 4999L * BLOCK, 1, BLOCK, BLOCK);
    InodeId file = rig.file(cold, "file", 3);
    rig.pass(Duration.ofMinutes(10));
    rig.round(migrator);
    assertClass(file, StorageClass.REPLICAS);

    assertSettlesCheaply(file, CODED);
  }

  @Test
  void treeFollowsRenamesAndSettingsWithWhatItsSnapshotsKeep() {
    InodeId top = rig.make(InodeId.ROOT, "top", FileType.DIRECTORY);
    InodeId inner = rig.make(top, "inner", FileType.DIRECTORY);
    InodeId file = rig.file(inner, "file", 2);
    InodeId removed = rig.file(inner, "removed", 1);
    rig.system(new Mutation.TakeSnapshot(InodeId.ROOT, FileName.of("s")));
    rig.punch(removed, 0, BLOCK);
    rig.send(new Mutation.Unlink(inner, FileName.of("removed"), Credentials.ROOT));
    largeFile();

    move(InodeId.ROOT, "top", cold);
    assertSettlesCheaply(file, CODED);
    assertClass(removed, CODED);

    set(top, Setting.CLASS, StorageClass.REPLICAS.number());
    assertSettlesCheaply(file, StorageClass.REPLICAS);
    assertClass(removed, StorageClass.REPLICAS);

    move(inner, "file", cold);
    assertSettlesCheaply(file, CODED);

    move(cold, "file", InodeId.ROOT);
    set(cold, Setting.CLASS, Setting.INHERIT);
    assertSettlesCheaply(file, StorageClass.REPLICAS);
  }

  @Test
  void renameThatKeepsTheSettingsReadsNoData() {
    InodeId large = largeFile();
    move(InodeId.ROOT, "large", rig.make(InodeId.ROOT, "other", FileType.DIRECTORY));
    assertSettlesCheaply(large, StorageClass.REPLICAS);
  }

  @Test
  void sharedBlockFollowsItsWarmestFile() {
    InodeId large = largeFile();
    InodeId clone = rig.cloneOf(large, BLOCK, cold, "clone");
    assertSettlesCheaply(clone, StorageClass.REPLICAS);

    rig.punch(large, 0, BLOCK);
    assertSettlesCheaply(clone, CODED);

    rig.cloneOf(clone, BLOCK, InodeId.ROOT, "warm");
    assertSettlesCheaply(clone, StorageClass.REPLICAS);
    assertThat(rig.problems()).isEmpty();
  }

  @Test
  void failedMoveIsShownAndRepeatedWithoutAWalk() {
    largeFile();
    InodeId file = rig.file(cold, "file", 1);
    movesFail = true;
    assertSettlesCheaply(file, StorageClass.REPLICAS);
    assertThat(migrator.activities())
        .extracting(Activity::name)
        .containsExactly(Health.CLASS_STALLED);

    movesFail = false;
    assertSettlesCheaply(file, CODED);
    assertThat(migrator.activities()).isEmpty();
  }

  @Test
  void smallFilesOfAnOldClusterArePackedOnceTheIndexIsComplete() {
    rig.close();
    open("old", Level.RESILIENCE);
    InodeId inline = inlineFile(cold, "inline", 10);
    InodeId small = rig.file(cold, "small", 0);
    rig.write(small, 0, 1, PAGE, PAGE);
    rig.system(new Mutation.RaiseLevel(Level.SCALE));
    ReferenceIndexer indexer = new ReferenceIndexer(rig.context, () -> false);

    rig.settle(migrator);
    assertClass(small, StorageClass.REPLICAS);
    assertThat(indexer.activities())
        .singleElement()
        .extracting(Activity::detail)
        .asString()
        .contains("storage classes", "wait for the reference index");

    rig.round(indexer);
    rig.settle(migrator);
    assertClass(small, CODED);
    assertThat(rig.blocksOf(inline)).isEqualTo(rig.blocksOf(small));
    assertThat(indexer.activities()).isEmpty();
    assertThat(rig.problems()).isEmpty();
  }

  private InodeId inlineFile(InodeId parent, String name, int bytes) {
    InodeId file = rig.file(parent, name, 0);
    rig.send(Scenario.write(file, List.of(Scenario.inline(0, bytes, 1))));
    return file;
  }

  /** In seed 20 the last live file leaves a block to snapshots that disagree. */
  static LongStream seeds() {
    return LongStream.range(20, 20 + Long.getLong("distfs.modelSeeds", 3));
  }

  /** Ends within a day, so no walk helps. */
  @ParameterizedTest
  @MethodSource("seeds")
  void eventsLeaveNothingThatAWalkFinds(long seed) {
    RandomGenerator random = new SplittableRandom(seed);
    InodeId plain = rig.make(InodeId.ROOT, "plain", FileType.DIRECTORY);
    List<InodeId> directories = List.of(cold, plain, rig.make(plain, "inner", FileType.DIRECTORY));
    List<InodeId> files =
        IntStream.range(0, 5).mapToObj(i -> rig.file(directories.get(i % 3), "f" + i, 2)).toList();
    for (int round = 0; round < 20; round++) {
      for (int change = 0; change < 4; change++) {
        changeAtRandom(random, directories, files);
        rig.pass(Duration.ofSeconds(random.nextInt(2) * 400L));
        rig.round(migrator);
      }
      rig.settle(migrator);
      var scan =
          new MigrationPlanner(
              new Selection(InodeId.ROOT, rig.now(), null), List.of(FileRange.ALL), (_, _) -> {});
      assertThat(rig.context.read(scan::next))
          .as("round %d", round)
          .isEqualTo(new MigrationPlanner.Page(List.of(), List.of(), true));
    }
    assertThat(rig.problems()).isEmpty();
  }

  private void changeAtRandom(
      RandomGenerator random, List<InodeId> directories, List<InodeId> files) {
    int number = random.nextInt(files.size());
    InodeId file = files.get(number);
    InodeId target = directories.get(random.nextInt(directories.size()));
    long offset = random.nextLong(4) * BLOCK / 2;
    switch (random.nextInt(10)) {
      case 0 -> rig.write(file, offset, 1, BLOCK, BLOCK);
      case 1 -> rig.write(file, offset, 1, PAGE, PAGE);
      case 2 -> rig.send(Scenario.write(file, List.of(Scenario.inline(offset, 10, 1))));
      case 3 -> rig.punch(file, offset, BLOCK);
      case 4, 5 ->
          rig.send(
              new Mutation.CloneRange(
                  files.get((number + 1) % files.size()), 0, file, offset, BLOCK, rig.now()));
      case 6 -> move(parentOf(file), "f" + number, target);
      case 7 -> move(parentOf(directories.getLast()), "inner", directories.get(random.nextInt(2)));
      case 8 ->
          set(
              target,
              Setting.CLASS,
              List.of(CODED.number(), StorageClass.REPLICAS.number(), Setting.INHERIT)
                  .get(random.nextInt(3)));
      default ->
          rig.system(new Mutation.TakeSnapshot(InodeId.ROOT, FileName.of("s" + rig.entries())));
    }
  }

  private InodeId parentOf(InodeId inode) {
    return rig.context.read(reader -> new InodeId(new Records(reader).require(inode).parent));
  }

  @Test
  void walkOverClonesIsLinear() {
    int few = Integer.getInteger("distfs.clonedBlocks", 500);
    assertThat(rowsOfAWalk(10 * few)).isLessThan(12 * rowsOfAWalk(few));
  }

  private long rowsOfAWalk(int blocks) {
    rig.close();
    open("of" + blocks, Level.SCALE);
    rig.cloneOf(rig.file(cold, "file", blocks), (long) blocks * BLOCK, InodeId.ROOT, "clone");
    rig.pass(Duration.ofHours(1));
    return rig.round(migrator);
  }

  @Test
  void newLeaderContinuesTheWalkAndLaterFindsWhatWasWaiting() {
    InodeId first = rig.file(cold, "first", 0);
    largeFile();
    InodeId last = rig.file(cold, "last", 1);
    rig.pass(Duration.ofHours(1));
    rig.write(first, 0, 1, BLOCK, BLOCK);
    Migrator deposed = newMigrator();
    while (!rig.context.progress(Walk.MIGRATION).isUnfinished()) {
      assertThat(deposed.step()).isEqualTo(Step.MORE);
      rig.pass(WalkCheckpoint.PERIOD);
    }

    Migrator next = newMigrator();
    assertThat(rig.round(next)).isLessThan(EVENT_ROWS_MAX / 2);
    assertClass(last, CODED);

    rig.settle(next);
    assertClass(first, CODED);
  }

  @Test
  void newLeaderFindsFailedMovesWithoutTheStoredRest() {
    rig.file(cold, "file", 1);
    movesFail = true;
    rig.settle(migrator);
    byte[] result =
        ByteBuffer.allocate(9).put((byte) 1).putLong(Duration.ofHours(1).toNanos()).array();
    rig.system(new Mutation.SaveWalk(Walk.MIGRATION, true, ByteString.wrap(result)));

    migrator.reset();
    rig.round(migrator);

    assertThat(migrator.activities()).as("until the walk has ended").isNotEmpty();
    rig.settle(migrator);
    assertThat(migrator.activities())
        .extracting(Activity::name)
        .containsExactly(Health.CLASS_STALLED);
  }

  @Test
  void classOfTheRootEndsTheRestAfterALongWalk() {
    WalkSchedule walk = new WalkSchedule(rig.context, Walk.MIGRATION, rig.clock);
    MigrationQueue queue = new MigrationQueue(rig.context, walk);
    rig.context.state().onDataEvent(queue::note);
    assertThat(walk.position()).isNotNull();
    walk.complete(Duration.ofHours(1).toNanos());

    set(InodeId.ROOT, Setting.CLASS, CODED.number());
    assertThat(queue.take(rig.now().seconds())).isNotNull();
    rig.pass(Duration.ofMinutes(1));

    assertThat(walk.position()).isNotNull();
  }

  @Test
  void classSetJustBeforeAnUpgradeApplies() {
    rig.close();
    rig = new WalkRig(directory.resolve("old"), Level.RESILIENCE);
    migrator = newMigrator();
    InodeId file = rig.file(InodeId.ROOT, "file", 1);
    set(InodeId.ROOT, Setting.CLASS_AFTER, 900);
    set(InodeId.ROOT, Setting.CLASS, CODED.number());
    rig.system(new Mutation.RaiseLevel(Level.SCALE));
    rig.round(new ReferenceIndexer(rig.context, () -> false));

    assertSettlesCheaply(file, CODED);
  }

  @Test
  void inlineReliefSkipsFilesWithoutInlineData() {
    IntStream.range(0, 500).forEach(i -> rig.file(cold, "empty" + i, 0));
    InodeId file = inlineFile(InodeId.ROOT, "inline", 100);

    assertThat(rig.settle(new InlineRelief(context(), () -> 50))).isLessThan(200);
    assertThat(rig.blocksOf(file)).hasSize(1);
  }

  @Test
  void newLeaderContinuesInlineRelief() {
    List<InodeId> files =
        IntStream.range(0, 140)
            .mapToObj(i -> inlineFile(cold, "f" + i, InlineSegment.BYTES_MAX))
            .toList();
    InlineRelief deposed = new InlineRelief(context(), () -> 0);
    for (int page = 0; page < 2; page++) {
      rig.pass(WalkCheckpoint.PERIOD);
      assertThat(deposed.step()).isEqualTo(Step.MORE);
    }
    rig.send(
        Scenario.write(files.getFirst(), List.of(Scenario.inline(0, InlineSegment.BYTES_MAX, 2))));
    rig.pass(WalkCheckpoint.PERIOD);

    InlineRelief next = new InlineRelief(context(), () -> 0);
    rig.round(next);
    assertThat(rig.blocksOf(files.getLast())).hasSize(1);
    assertThat(rig.blocksOf(files.getFirst())).isEmpty();

    rig.round(next);
    assertThat(rig.context.facts(StateFacts::inlineBytes)).isZero();
  }
}
