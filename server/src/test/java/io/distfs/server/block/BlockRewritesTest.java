package io.distfs.server.block;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.server.block.format.Geometry;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verification on the device, replacement of replicas, and evacuation of block files. */
class BlockRewritesTest {
  private static final int FILE_BYTES = 256 << 10;
  private static final Geometry GEOMETRY = Geometry.of(FILE_BYTES, 4096);
  private static final BlockStoreSettings SETTINGS =
      new BlockStoreSettings(3 * FILE_BYTES, FILE_BYTES, 4096, FILE_BYTES);
  private static final BlockId BLOCK = new BlockId(11);
  private static final int LENGTH = 10_000;

  private final FaultyDirectory directory = new FaultyDirectory(Long.MAX_VALUE / 2);
  private final BlockStore store = open(directory);
  private final BlockInfo row = write(store, BLOCK, LENGTH);

  private static BlockStore open(FaultyDirectory directory) {
    return BlockStore.open(directory, SETTINGS, BlockStoreTest.STORE, Runnable::run, () -> {});
  }

  private static BlockInfo write(BlockStore store, BlockId block, int length) {
    int checksum = SampleBlocks.write(store, block, length).checksum();
    return new BlockInfo(block, length, checksum, List.of(new ServerId(1)), 1);
  }

  private static ByteBuffer content() {
    return ByteBuffer.wrap(SampleBlocks.content(BLOCK, LENGTH));
  }

  @Test
  void damageUnderThePageCacheIsFoundAndReported() {
    List<BlockId> reported = new ArrayList<>();
    store.onDamage(reported::add);
    for (long offset :
        List.of(
            GEOMETRY.slotOffset(0) + 20,
            GEOMETRY.checksumOffset(2),
            GEOMETRY.dataOffset(0) + LENGTH - 1)) {
      store.verifyOnDisk(row);
      directory.medium(0).rot(offset);
      SampleBlocks.requireWhole(store, BLOCK, LENGTH);
      SampleBlocks.requireErrno(Errno.EIO, () -> store.verifyOnDisk(row));
      directory.medium(0).rot(offset);
    }
    assertThat(reported).containsExactly(BLOCK, BLOCK, BLOCK);
  }

  @Test
  void contentOtherThanTheRowsIsNeitherVerifiedNorStored() {
    BlockInfo other = new BlockInfo(BLOCK, LENGTH, row.checksum() + 1, row.servers(), 1);
    SampleBlocks.requireErrno(Errno.EIO, () -> store.verifyOnDisk(other));
    SampleBlocks.requireErrno(Errno.EBADMSG, () -> store.replace(other, content()));
    store.verifyOnDisk(row);
  }

  @Test
  void crashDuringAReplacementLeavesAWholeReplica() {
    List<FaultyDirectory> crashes = new ArrayList<>();
    SplittableRandom random = new SplittableRandom(1);
    directory.medium(0).onForce(() -> crashes.add(directory.crash(random)));
    for (int i = 0; i < 30; i++) {
      store.replace(row, content());
      store.sync();
      write(store, new BlockId(100 + i), LENGTH); // other bytes where the next replacement goes
      store.delete(new BlockId(100 + i));
      store.sync();
      for (FaultyDirectory crashed : crashes) {
        try (BlockStore recovered = open(crashed)) {
          SampleBlocks.requireWhole(recovered, BLOCK, LENGTH);
        }
      }
      crashes.clear();
    }
    assertThat(store.usage().usedBytes()).isEqualTo(3 * 4096);
  }

  @Test
  void aSlowReaderFollowsAReplicaHoweverOftenItIsReplaced() {
    AtomicInteger replacementsLeft = new AtomicInteger();
    directory
        .medium(0)
        .onLoad(
            () -> {
              if (replacementsLeft.getAndDecrement() > 0) {
                store.replace(row, content());
                store.sync();
              }
            });

    replacementsLeft.set(20);
    SampleBlocks.requireWhole(store, BLOCK, LENGTH);
    assertThat(replacementsLeft).hasNegativeValue();

    replacementsLeft.set(20);
    store.verifyOnDisk(row);
    assertThat(replacementsLeft).hasNegativeValue();
  }

  @Test
  void aReplicaThatIsDeletedUnderAReaderIsAbsent() {
    directory.medium(0).onLoad(() -> store.delete(BLOCK));
    SampleBlocks.requireErrno(Errno.ENOENT, () -> SampleBlocks.requireWhole(store, BLOCK, LENGTH));
  }

  @Test
  void readersOfRealFilesNeverMissAReplicaThatIsReplaced(@TempDir Path folder) {
    try (BlockStore real = SampleBlocks.open(folder, SETTINGS, BlockStoreTest.STORE)) {
      real.replace(row, content());
      CompletableFuture<Void> rewrites =
          CompletableFuture.runAsync(
              () -> IntStream.range(0, 50).forEach(_ -> real.replace(row, content())));
      while (!rewrites.isDone()) {
        SampleBlocks.requireWhole(real, BLOCK, LENGTH);
        real.verifyOnDisk(row);
      }
      rewrites.join();
      assertThat(real.salvage(BLOCK, 4096, 5000).data()).isEqualTo(content().slice(4096, 5000));
    }
  }

  @Test
  void sealedFileGoesOnlyAfterItsLastBlockHasMoved() {
    BlockInfo intact = write(store, new BlockId(12), LENGTH);
    directory.medium(0).badSector(GEOMETRY.dataOffset(1));
    assertThat(store.salvage(BLOCK, 0, LENGTH).data())
        .isEqualTo(content().put(4096, new byte[4096]));

    store.evacuateFiles(0, () -> false);
    assertThat(directory.numbers()).containsExactly(0, 1);

    store.replace(row, content());
    store.evacuateFiles(0, () -> false);
    assertThat(directory.numbers()).containsExactly(1);
    store.verifyOnDisk(row);
    store.verifyOnDisk(intact);
  }

  @Test
  void nearlyEmptyFileIsGivenBackOnlyToAFullDisk() {
    write(store, new BlockId(12), (GEOMETRY.unitCount() - 3) * 4096);
    BlockInfo second = write(store, new BlockId(13), 10 * LENGTH);
    store.delete(new BlockId(12));
    store.evacuateFiles(0, () -> false);
    assertThat(store.blocksFrom(0, 9)).extracting(StoredBlock::file).containsExactly(0, 1);

    directory.usableBytes(0);
    store.evacuateFiles(0, () -> false);
    assertThat(directory.numbers()).containsExactly(1);
    store.verifyOnDisk(row);
    store.verifyOnDisk(second);
  }

  @Test
  void theEmptiestFileIsGivenBackWhenMetadataRunsOutOfSpace() {
    int third = GEOMETRY.unitCount() / 3;
    BlockInfo first = write(store, new BlockId(12), third * 4096);
    write(store, new BlockId(13), (GEOMETRY.unitCount() - third - 3) * 4096);
    BlockInfo second = write(store, new BlockId(14), third * 4096);
    store.delete(new BlockId(13));

    directory.usableBytes(0);
    store.evacuateFiles(0, () -> false);
    assertThat(directory.numbers()).containsExactly(0);
    List.of(row, first, second).forEach(store::verifyOnDisk);
  }
}
