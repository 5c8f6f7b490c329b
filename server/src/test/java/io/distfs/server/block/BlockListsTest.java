package io.distfs.server.block;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.server.block.format.BlockList;
import io.distfs.server.block.format.BlockListCodec;
import io.distfs.server.block.format.FileState;
import io.distfs.server.block.format.FileStateCodec;
import io.distfs.server.block.format.Geometry;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.BlockId;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A start reads block lists instead of slot tables, and only lists that are current. */
class BlockListsTest {
  private static final int FILE_BYTES = 2 << 20;
  private static final Geometry GEOMETRY = Geometry.of(FILE_BYTES, 4096);
  private static final BlockStoreSettings SETTINGS =
      new BlockStoreSettings(FILE_BYTES, FILE_BYTES, 4096, 0);
  private static final int LENGTH = 100;
  private static final int FEW = 3;

  /** With random IDs, more than the header's page can list. */
  private static final int MANY = 420;

  private final SplittableRandom random = new SplittableRandom(1);
  private final List<BlockId> blocks = new ArrayList<>();
  private FaultyDirectory directory = new FaultyDirectory(Long.MAX_VALUE);
  private BlockStore store = open(directory);
  private long nanos;

  private static BlockStore open(FaultyDirectory directory) {
    return BlockStore.open(directory, SETTINGS, BlockStoreTest.STORE, Runnable::run, () -> {});
  }

  private void write(int count) {
    List<CompletableFuture<CommittedBlock>> commits = new ArrayList<>();
    FsyncBatch batch = new FsyncBatch();
    for (int i = 0; i < count; i++) {
      BlockId block = new BlockId(random.nextLong(1, 1L << 61));
      BlockWriter writer = store.begin(block, LENGTH, SampleBlocks.hint(block));
      writer.write(0, ByteBuffer.wrap(SampleBlocks.content(block, LENGTH)));
      commits.add(writer.commit(batch));
      blocks.add(block);
    }
    batch.release();
    commits.forEach(SampleBlocks::await);
  }

  /** Leaves the bitmap as it was. */
  private void exchangeABlock() {
    store.delete(blocks.removeFirst());
    store.sync();
    write(1);
  }

  private void idle() {
    store.listIdleFiles(() -> nanos);
    nanos += ListKeeper.IDLE_NANOS;
    store.listIdleFiles(() -> nanos);
  }

  private void cutPower() {
    directory = directory.crash(random);
    store = open(directory);
  }

  /** Checks all blocks after a power cut, and returns whether the start read any table. */
  private boolean startScans() {
    cutPower();
    boolean scanned = directory.medium(0).bytesLoaded() > Geometry.HEAD_BYTES;
    assertBlocks();
    return scanned;
  }

  private void assertBlocks() {
    assertThat(store.usage().blocks()).isEqualTo(blocks.size());
    blocks.forEach(block -> SampleBlocks.requireWhole(store, block, LENGTH));
  }

  private byte[] page(long offset) {
    return directory
        .medium(0)
        .memory()
        .asSlice(offset, Geometry.PAGE_BYTES)
        .toArray(ValueLayout.JAVA_BYTE);
  }

  private void overwrite(long offset, byte[] bytes) {
    directory.medium(0).write(offset, ByteBuffer.wrap(bytes));
    directory = directory.reopened();
  }

  @ParameterizedTest
  @ValueSource(ints = {FEW, MANY})
  void onlyAFileThatChangedJustBeforeACrashIsScanned(int count) {
    write(count);
    store.close();
    assertThat(directory.lists).hasSize(count == MANY ? 1 : 0);
    assertThat(startScans()).isFalse();
    assertThat(startScans()).isFalse();
    idle();
    store.close();
    assertThat(store.statistics().forces()).isZero();

    cutPower();
    write(1);
    assertThat(store.describe(blocks.getLast()).sequence()).isEqualTo(count + 1);
    assertThat(startScans()).isTrue();
    idle();
    store.delete(blocks.removeFirst());
    store.sync();
    assertThat(startScans()).isTrue();
    idle();
    assertThat(startScans()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {FEW, MANY})
  void staleTornAndMissingListsAreRebuilt(int count) {
    write(count);
    idle();
    byte[] stale = directory.lists.getOrDefault(0, page(BlockListCodec.PAGE_OFFSET));
    exchangeABlock();
    idle();
    byte[] torn = directory.lists.getOrDefault(0, page(BlockListCodec.PAGE_OFFSET)).clone();
    torn[3] ^= 1;

    for (byte[] list : List.of(stale, torn, Arrays.copyOf(torn, 2), new byte[0])) {
      directory.lists.replace(0, list);
      overwrite(BlockListCodec.PAGE_OFFSET, Arrays.copyOf(list, Geometry.PAGE_BYTES));
      assertThat(startScans()).isTrue();
      idle();
      assertThat(startScans()).isFalse();
    }
  }

  /** Such a version changes slots and the state page, and leaves the list where it is. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void listIsIgnoredAfterAVersionWithoutListsHasRun(boolean stoppedCleanly) {
    write(FEW);
    idle();
    MemorySegment memory = directory.medium(0).memory();
    int bitmap = FileStateCodec.decode(memory).bitmapChecksum();
    exchangeABlock();
    FileStateCodec.encode(
        memory, stoppedCleanly ? new FileState(true, bitmap, 9) : FileState.IN_USE);
    directory = directory.reopened();

    assertThat(startScans()).isTrue();
  }

  @Test
  void changeWhileTheListIsWrittenKeepsTheFileInUse() {
    write(FEW);
    directory
        .medium(0)
        .onForce(
            () -> {
              if (blocks.size() == FEW) {
                store.delete(blocks.removeFirst());
              }
            });
    idle();

    assertThat(startScans()).isTrue();
  }

  @Test
  void noSlotChangesUnlessTheInvalidationIsDurable() {
    write(FEW);
    idle();
    byte[] slots = page(GEOMETRY.slotsOffset());
    directory.medium(0).full(true);
    SampleBlocks.requireErrno(Errno.ENOSPC, () -> store.delete(blocks.getFirst()));
    assertBlocks();
    directory.medium(0).full(false);
    directory.medium(0).failAfter(0);
    store.delete(blocks.getFirst());

    assertThat(page(GEOMETRY.slotsOffset())).isEqualTo(slots);
  }

  @ParameterizedTest
  @ValueSource(ints = {FEW, MANY})
  void fullDiskOnlyPostponesALongList(int count) {
    write(count);
    directory.usableBytes(0);
    store.close();
    assertThat(startScans()).isEqualTo(count == MANY);
    idle();
    directory.usableBytes(FILE_BYTES);
    idle();
    assertThat(startScans()).isFalse();
  }

  @Test
  void listedBlockWithADamagedSlotIsRefusedButCanBeSalvaged() {
    write(1);
    idle();
    overwrite(GEOMETRY.slotOffset(0), new byte[] {-1});
    cutPower();

    BlockId block = blocks.getFirst();
    SampleBlocks.requireErrno(Errno.EIO, () -> store.verify(block));
    assertThat(store.salvage(block, 0, LENGTH).data())
        .isEqualTo(ByteBuffer.wrap(SampleBlocks.content(block, LENGTH)));
  }

  @Test
  void scrubExposesADeviceThatLostTheInvalidation() {
    write(FEW);
    idle();
    List<String> findings = new ArrayList<>();
    assertThat(store.verifyList(0, findings::add)).isEqualTo(BlockStorage.NO_FILE);
    byte[] clean = page(FileStateCodec.PAGE_OFFSET);
    write(1);
    overwrite(FileStateCodec.PAGE_OFFSET, clean);
    cutPower();

    store.verifyList(0, findings::add);

    assertThat(findings).hasSize(1);
    assertThat(store.statistics().checksumMismatches()).isOne();
    SampleBlocks.requireErrno(Errno.ENOSPC, () -> write(1));
    store.close();
    assertThat(startScans()).isTrue();
  }

  @Test
  void longListLiesBesideItsFileAndGoesWithIt(@TempDir Path folder) throws IOException {
    Path list = folder.resolve("00000000.list");
    Path orphan = Files.createFile(folder.resolve("00000007.list"));
    store = SampleBlocks.open(folder, SETTINGS, BlockStoreTest.STORE);
    write(MANY);
    store.close();
    Files.delete(list);
    SampleBlocks.open(folder, SETTINGS, BlockStoreTest.STORE).close();

    store = SampleBlocks.open(folder, SETTINGS, BlockStoreTest.STORE);
    assertThat(store.statistics().forces()).as("a scan would reset the state page").isZero();
    assertBlocks();
    blocks.forEach(store::delete);
    store.removeEmptyFiles();
    store.close();
    assertThat(list).doesNotExist();
    assertThat(orphan).doesNotExist();
  }

  @Test
  void goldenListAndStateKeepTheirBytes() {
    byte[] golden = HexFormat.of().parseHex("0182af0500160202fa4d");
    BlockList list =
        new BlockList(
            List.of(new BlockList.Entry(0xabc1, 0, 11), new BlockList.Entry(0xabc2, 2, 5000)));
    assertThat(BlockListCodec.encode(list, GEOMETRY)).isEqualTo(golden);
    assertThat(BlockListCodec.decode(golden, GEOMETRY)).isEqualTo(list);

    byte[] head = new byte[Geometry.HEAD_BYTES];
    FileStateCodec.encode(MemorySegment.ofArray(head), new FileState(true, 2, 3, 4, 5));
    assertThat(HexFormat.of().formatHex(head, 8200, 8224))
        .isEqualTo("010000000200000003000000000000000400000005000000");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "02", "010200", "01020102", "01020000", "0102fe7f02"})
  void malformedListIsRejected(String hex) {
    SampleBlocks.requireErrno(
        Errno.EBADMSG, () -> BlockListCodec.decode(HexFormat.of().parseHex(hex), GEOMETRY));
  }
}
