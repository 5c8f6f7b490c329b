package io.distfs.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.server.block.BlockStore;
import io.distfs.server.block.BlockStoreSettings;
import io.distfs.server.block.BlockWriter;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.BlockPiece;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Blocks that leave a server and come back to it, in any order with its deletions, its restarts and
 * what the leader hears of them: what a row names is there.
 */
class ReclaimerTest {
  private static final int UNIT = 4096;
  private static final int FILE_BYTES = 1 << 20;
  private static final int BLOCKS = 4;
  private static final int STEPS = 200;
  private static final int SEEDS = 10;

  @TempDir private Path folder;

  private final List<BlockTable.Reclaim> queue = new ArrayList<>();
  private final Set<BlockId> named = new HashSet<>();
  private long newest;
  private long nanos;
  private int secured;
  private BlockStore store;
  private Reclaimer reclaimer;

  /** Rows of the queue, as this server has applied them. */
  private final class Queue implements BlockTable {
    @Override
    public boolean contains(BlockId block) {
      return named.contains(block);
    }

    @Override
    public List<Reclaim> reclaims(long after, int countMax) {
      return queue.stream().filter(row -> row.sequence() > after).limit(countMax).toList();
    }

    @Override
    public long newestReclaim() {
      return newest;
    }

    @Override
    public void withRubbishTest(Consumer<Predicate<BlockId>> user) {
      throw new AssertionError("nothing is swept here");
    }

    @Override
    public void secureState() {
      secured++;
    }

    @Override
    public long reservedBytes() {
      return 0;
    }
  }

  @BeforeEach
  void open() {
    store =
        BlockStore.open(
            folder.resolve("blocks"),
            folder.resolve("blocks.txt"),
            new BlockStoreSettings(4 * FILE_BYTES, FILE_BYTES, UNIT, 0),
            UUID.randomUUID());
    start();
  }

  @AfterEach
  void close() {
    store.close();
  }

  private Path record() {
    return folder.resolve("reclaimed");
  }

  private void start() {
    reclaimer = new Reclaimer(new Queue(), store, ReclaimRecord.open(record()), () -> nanos);
  }

  @Test
  void whatCameBackStays() throws IOException {
    for (long seed = 1; seed <= SEEDS; seed++) {
      assertThat(lossAfter(seed, false)).as("step of seed %d that lost a block", seed).isZero();
    }
  }

  @Test
  void repackedBlockGetsAGracePeriodThatHoldsUpNothingElse() {
    BlockId repacked = new BlockId(1);
    BlockId moved = new BlockId(2);
    comeBack(repacked);
    comeBack(moved);
    queue.add(new BlockTable.Reclaim(++newest, repacked, true));
    leave(moved);
    comeBack(moved);
    nanos += Reclaimer.GRACE_NANOS - 1;
    reclaimer.step();
    assertThat(named).contains(moved);
    assertThat(store.contains(repacked)).isTrue();
    assertThat(reclaimer.doneUpTo()).isZero();

    nanos++;
    reclaimer.step();
    assertThat(store.contains(repacked)).isFalse();
    assertThat(store.contains(moved)).isTrue();
    assertThat(reclaimer.doneUpTo()).isEqualTo(2);
    assertThat(secured).isOne();
  }

  /** Else the test above would say nothing. */
  @Test
  void aServerThatForgetsItsRecordLosesWhatCameBack() throws IOException {
    int losses = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      losses += lossAfter(seed, true) > 0 ? 1 : 0;
    }
    assertThat(losses).isPositive();
  }

  /** The step after which a block is missing, or 0. */
  private int lossAfter(long seed, boolean forgets) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    for (int step = 1; step <= STEPS; step++) {
      BlockId block = new BlockId(1 + random.nextInt(BLOCKS));
      switch (random.nextInt(5)) {
        case 0 -> leave(block);
        case 1 -> comeBack(block);
        case 2 -> {
          boolean _ = reclaimer.step();
        }
        case 3 -> queue.removeIf(row -> row.sequence() <= reclaimer.doneUpTo());
        default -> {
          if (forgets) {
            boolean _ = Files.deleteIfExists(record());
          }
          start();
        }
      }
      if (!named.stream().allMatch(store::contains)) {
        named.removeIf(each -> !store.contains(each));
        return step;
      }
    }
    return 0;
  }

  private void leave(BlockId block) {
    if (named.remove(block)) {
      newest++;
      queue.add(new BlockTable.Reclaim(newest, block, false));
    }
  }

  /** As the leader orders it: after all that was queued before. */
  private void comeBack(BlockId block) {
    if (named.contains(block)) {
      return;
    }
    try {
      reclaimer.requireDone(newest);
    } catch (FsException e) {
      assertThat(e.errno()).isEqualTo(Errno.EAGAIN);
      return;
    }
    if (!store.contains(block)) {
      BlockWriter writer = store.begin(block, UNIT, new BlockPiece.Hint(InodeId.ROOT, 0, 0));
      writer.write(0, ByteBuffer.allocate(UNIT));
      writer.commit().join();
    }
    named.add(block);
  }
}
