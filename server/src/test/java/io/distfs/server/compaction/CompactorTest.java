package io.distfs.server.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.Level;
import io.distfs.server.leader.WalkRig;
import io.distfs.server.maintenance.Job;
import io.distfs.server.task.Step;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What background compaction frees, and how many rows it reads for that. */
final class CompactorTest {
  private static final int BLOCK = WalkRig.BLOCK;
  private static final int PAGE = 4096;
  private static final int EVENT_ROWS_MAX = 10_000;

  private final Path directory;
  private final WalkRig rig;
  private final Compactor compactor;

  CompactorTest(@TempDir Path directory) {
    this.directory = directory;
    rig = new WalkRig(directory.resolve("main"), Level.SCALE);
    compactor = rig.newCompactor();
  }

  @AfterEach
  void close() {
    rig.close();
  }

  private InodeId largeFile() {
    InodeId file = rig.file(InodeId.ROOT, "large", EVENT_ROWS_MAX);
    rig.settle(compactor);
    return file;
  }

  @Test
  void overwriteIsReclaimedWithoutAScan() {
    InodeId file = largeFile();
    rig.write(file, PAGE, 1, BLOCK - PAGE, BLOCK - PAGE);
    rig.punch(file, BLOCK, BLOCK / 4);

    assertThat(rig.settle(compactor)).isLessThan(EVENT_ROWS_MAX);
    assertThat(rig.blocksOf(file).getFirst().length()).isEqualTo(PAGE);
    assertThat(compactor.reclaimableBytes()).isEqualTo(BLOCK / 4);
    assertThat(rig.newCompactor().reclaimableBytes()).as("of a new leader").isEqualTo(BLOCK / 4);
  }

  @Test
  void blockOfClonesIsReclaimedOnceASnapshotReleasesIt() {
    InodeId file = largeFile();
    InodeId clone = rig.cloneOf(file, PAGE, InodeId.ROOT, "clone");
    rig.system(new Mutation.TakeSnapshot(InodeId.ROOT, FileName.of("s")));
    rig.punch(file, PAGE, BLOCK - PAGE);
    rig.system(new Mutation.DeleteSnapshot(InodeId.ROOT, FileName.of("s")));
    rig.settle(compactor);
    assertThat(compactor.reclaimableBytes()).isZero();

    rig.system(new Mutation.PurgeSnapshots());

    assertThat(rig.settle(compactor)).isLessThan(EVENT_ROWS_MAX);
    assertThat(rig.blocksOf(clone))
        .containsExactly(rig.blocksOf(file).getFirst())
        .allMatch(block -> block.length() == PAGE);
    assertThat(rig.problems()).isEmpty();
  }

  @Test
  void commandReclaimsABlockWhoseRestIsCloned() {
    InodeId file = rig.file(InodeId.ROOT, "file", 2);
    rig.punch(file, 2L * BLOCK - BLOCK / 2, BLOCK / 2);
    InodeId clone = rig.cloneOf(file, 2L * BLOCK, InodeId.ROOT, "clone");
    BlockInfo full = rig.blocksOf(file).getFirst();

    Job _ = compactor.start(0);
    compactor.runCommands();

    assertThat(rig.blocksOf(clone))
        .isEqualTo(rig.blocksOf(file))
        .startsWith(full)
        .extracting(BlockInfo::length)
        .containsExactly(BLOCK, BLOCK / 2);
    assertThat(rig.problems()).isEmpty();
  }

  @Test
  void shortWritesAreMergedWithoutAScanOnceTheFileIsIdle() {
    InodeId file = largeFile();
    rig.pass(Duration.ofMinutes(10));
    rig.write(file, 7L * BLOCK, 512, 2 * PAGE, 2 * PAGE);
    assertThat(rig.round(compactor)).isLessThan(100);
    assertThat(rig.blocksOf(file)).hasSize(EVENT_ROWS_MAX + 511);

    assertThat(rig.settle(compactor)).isLessThan(EVENT_ROWS_MAX);
    assertThat(rig.blocksOf(file)).hasSize(EVENT_ROWS_MAX);
  }

  @Test
  void moreSparseBlocksThanAPlanHoldsCostNoMoreEach() {
    int few = SparsePlanner.BLOCKS_MAX / 9;
    assertThat(rowsToEmpty(10 * few)).isLessThan(12 * rowsToEmpty(few));
  }

  private long rowsToEmpty(int blocks) {
    try (WalkRig sized = new WalkRig(directory.resolve("of" + blocks), Level.SCALE)) {
      sized.write(sized.file(InodeId.ROOT, "file", 0), 0, blocks, 8 * PAGE, BLOCK);
      Compactor task = sized.newCompactor();
      long rows = sized.settle(task);
      assertThat(task.reclaimableBytes()).isZero();
      return rows;
    }
  }

  @Test
  void newLeaderContinuesTheWalkAndAnIdleOneCommitsNothing() {
    rig.file(InodeId.ROOT, "large", 2 * ExtentPage.ROWS);
    InodeId last = rig.file(InodeId.ROOT, "last", 0);
    rig.write(last, 0, 300, PAGE, PAGE);
    for (int page = 0; page < 2; page++) {
      assertThat(compactor.step()).isEqualTo(Step.MORE);
      rig.pass(Duration.ofMinutes(1));
    }

    Compactor next = rig.newCompactor();
    assertThat(rig.round(next)).isLessThan(ExtentPage.ROWS);
    assertThat(rig.blocksOf(last)).hasSize(1);
    assertThat(rig.round(rig.newCompactor())).as("rows during the rest").isLessThan(100);

    rig.settle(next);
    long entries = rig.entries();
    rig.pass(Duration.ofDays(2));
    assertThat(rig.settle(next)).isLessThan(100);
    assertThat(rig.entries()).isEqualTo(entries);
  }

  @Test
  void blocksOfAnOldClusterAreReclaimedOnceTheIndexIsComplete() {
    try (WalkRig old = new WalkRig(directory.resolve("old"), Level.RESILIENCE)) {
      InodeId file = old.file(InodeId.ROOT, "file", 1500);
      old.punch(file, 1499L * BLOCK, BLOCK - PAGE);

      old.system(new Mutation.RaiseLevel(Level.SCALE));
      Compactor task = old.newCompactor();
      old.round(new ReferenceIndexer(old.context, () -> true));
      assertThat(task.reclaimableBytes()).as("without space for the index").isNegative();
      old.round(new ReferenceIndexer(old.context, () -> false));
      assertThat(task.reclaimableBytes()).isEqualTo(BLOCK - PAGE);

      old.settle(task);
      assertThat(old.blocksOf(file).getLast().length()).isEqualTo(PAGE);
      assertThat(old.problems()).isEmpty();
    }
  }

  @Test
  void blocksAreReclaimedWhileTheIndexerIsPaused() {
    try (WalkRig old = new WalkRig(directory.resolve("old"), Level.RESILIENCE)) {
      InodeId file = old.file(InodeId.ROOT, "file", 1500);
      old.punch(file, PAGE, BLOCK - PAGE);
      old.system(new Mutation.RaiseLevel(Level.SCALE));
      Compactor task = old.newCompactor();
      task.surveyWhile(() -> true);

      old.settle(task);

      assertThat(old.blocksOf(file).getFirst().length()).isEqualTo(PAGE);
      old.round(new ReferenceIndexer(old.context, () -> false));
      assertThat(old.problems()).isEmpty();
    }
  }
}
