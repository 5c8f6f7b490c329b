package io.distfs.server.block;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.server.block.medium.BlockFileDirectory;
import io.distfs.server.block.medium.MappedDirectory;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.BlockId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files without a block, on a device that has less than its reserve. */
class EmptyBlockFilesTest {
  private static final long FILE_BYTES = 1 << 20;
  private static final long RESERVE_BYTES = 1 << 20;
  private static final BlockStoreSettings SETTINGS =
      new BlockStoreSettings(16 * FILE_BYTES, FILE_BYTES, 4096, RESERVE_BYTES);
  private static final int LENGTH = 600_000; // one to a file
  private static final BlockId FIRST = new BlockId(1);
  private static final BlockId SECOND = new BlockId(2);
  private static final BlockId THIRD = new BlockId(3);

  private static final int WRITERS = 3;
  private static final int BLOCKS_PER_WRITER = 60;

  @TempDir private Path directory;

  @Test
  void emptyFilesAreGivenBackUntilTheReserveIsFree() {
    FaultyDirectory device = new FaultyDirectory(RESERVE_BYTES + 3 * FILE_BYTES);
    BlockStore store = open(device);
    for (BlockId block : List.of(FIRST, SECOND, THIRD)) {
      SampleBlocks.write(store, block, LENGTH);
    }
    store.delete(FIRST);
    store.delete(THIRD);
    store.sync();
    store.giveBackEmptyFiles(0);
    assertThat(device.numbers()).as("the reserve is free").containsExactly(0, 1, 2);

    device.usableBytes(RESERVE_BYTES - 1);
    store.giveBackEmptyFiles(0);
    assertThat(device.numbers()).containsExactly(0, 1);
    assertThat(device.usableBytes()).isEqualTo(RESERVE_BYTES - 1 + FILE_BYTES);

    store.giveBackEmptyFiles(13 * FILE_BYTES);
    assertThat(device.numbers()).as("room that was promised").containsExactly(0, 1);

    device.usableBytes(0);
    store.giveBackEmptyFiles(0);
    assertThat(device.numbers()).containsExactly(1);
    SampleBlocks.requireWhole(store, SECOND, LENGTH);
    SampleBlocks.requireErrno(
        Errno.ENOSPC, () -> store.begin(FIRST, LENGTH, SampleBlocks.hint(FIRST)));

    device.usableBytes(RESERVE_BYTES + FILE_BYTES);
    SampleBlocks.write(store, FIRST, LENGTH);
    store.close();
    BlockStore reopened = open(device.reopened());
    SampleBlocks.requireWhole(reopened, FIRST, LENGTH);
    SampleBlocks.requireWhole(reopened, SECOND, LENGTH);
  }

  private static BlockStore open(BlockFileDirectory device) {
    return BlockStore.open(device, SETTINGS, BlockStoreTest.STORE, Runnable::run, () -> {});
  }

  @Test
  void filesAreGivenBackWhileOthersWriteReadAndDelete() {
    Path record = SampleBlocks.record(directory);
    ForcePool forces = new ForcePool(4);
    try (ExecutorService threads = Executors.newFixedThreadPool(WRITERS + 1);
        BlockStore store =
            BlockStore.open(
                new FullForOne(MappedDirectory.take(directory, record)),
                SETTINGS,
                BlockStoreTest.STORE,
                forces,
                forces::close)) {
      List<CompletableFuture<Void>> writers = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        long first = 1 + i * 1_000L;
        writers.add(CompletableFuture.runAsync(() -> rewrite(store, first), threads));
      }
      CompletableFuture<Void> written =
          CompletableFuture.allOf(writers.toArray(new CompletableFuture<?>[0]));
      CompletableFuture<Void> giver =
          CompletableFuture.runAsync(() -> giveBackUntil(written, store), threads);
      SampleBlocks.await(written);
      SampleBlocks.await(giver);
      assertThat(store.statistics().filesSealed()).isZero();
      assertThat(record).content().doesNotContain(".blk\n");
      assertThat(directory).isDirectoryNotContaining("glob:**.blk");
    }
    SampleBlocks.open(directory, SETTINGS, BlockStoreTest.STORE).close();
  }

  private static void rewrite(BlockStore store, long first) {
    for (int i = 0; i < BLOCKS_PER_WRITER; i++) {
      BlockId block = new BlockId(first + i);
      SampleBlocks.write(store, block, LENGTH);
      SampleBlocks.requireWhole(store, block, LENGTH);
      assertThat(store.delete(block)).isTrue();
      SampleBlocks.requireErrno(Errno.ENOENT, () -> store.read(block, 0, 1).close());
      store.sync();
    }
  }

  private static void giveBackUntil(CompletableFuture<Void> end, BlockStore store) {
    FullForOne.GIVER.set(true);
    while (!end.isDone()) {
      store.giveBackEmptyFiles(0);
    }
    store.giveBackEmptyFiles(0);
  }

  /**
   * A directory on a device that is full for the thread that gives back, and empty for all others.
   */
  private static final class FullForOne extends ForwardingDirectory {
    private static final ThreadLocal<Boolean> GIVER = ThreadLocal.withInitial(() -> false);

    FullForOne(MappedDirectory directory) {
      super(directory);
    }

    @Override
    public long usableBytes() {
      return GIVER.get() ? 0 : 100 * FILE_BYTES;
    }
  }
}
