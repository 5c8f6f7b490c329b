package io.distfs.server.block;

import io.distfs.server.block.format.Bitmap;
import io.distfs.server.block.format.BlockList;
import io.distfs.server.block.format.FileState;
import io.distfs.server.block.format.FileStateCodec;
import io.distfs.server.block.format.Geometry;
import io.distfs.server.block.format.SlotCodec;
import io.distfs.server.block.format.SlotHeader;
import io.distfs.server.block.format.Superblock;
import io.distfs.server.block.format.SuperblockCodec;
import io.distfs.server.block.medium.BlockFileMedium;
import io.distfs.server.block.space.BlockLocation;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Scheduler;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes new block files and recovers existing ones. Thread-safe. */
final class BlockFileOpening {
  private static final Logger LOG = LoggerFactory.getLogger(BlockFileOpening.class);

  private static final int ZEROS_BYTES = 64 << 10;

  private final StoreContext context;

  /** Held while blocks are indexed: two files may have copies of the same. */
  private final ReentrantLock indexing = Scheduler.current().newLock();

  BlockFileOpening(StoreContext context) {
    this.context = context;
  }

  /**
   * A new, empty file. Superblock and state are durable before the file gets its name, so a file
   * with a name is always whole.
   */
  BlockFile create(int number, long fileBytes, int unitBytes) {
    Geometry geometry = Geometry.of(fileBytes, unitBytes);
    BlockFileMedium medium = context.directory().create(number, fileBytes);
    try {
      Superblock superblock =
          new Superblock(context.store(), number, geometry, Scheduler.current().millis());
      BlockFile file = new BlockFile(context, number, geometry, medium);
      zeroTables(medium, geometry);
      writeSuperblock(medium, superblock);
      file.clean().initialize();
      medium.force();
      context.directory().publish(number);
      return file;
    } catch (IOException e) {
      throw givenUp(number, medium, new FsException(Errno.EIO, medium.name() + ": not made", e));
    } catch (FsException e) {
      throw givenUp(number, medium, e);
    }
  }

  /**
   * Writes the tables' zeros, which preallocation only promised: else each first touch of a page of
   * theirs would split an extent in the filesystem's journal, in the force of some block.
   */
  private static void zeroTables(BlockFileMedium medium, Geometry geometry) throws IOException {
    byte[] zeros = new byte[ZEROS_BYTES];
    for (long at = geometry.bitmapOffset(); at < geometry.dataOffset(); at += zeros.length) {
      medium.write(
          at, ByteBuffer.wrap(zeros, 0, (int) Math.min(zeros.length, geometry.dataOffset() - at)));
    }
  }

  private static void writeSuperblock(BlockFileMedium medium, Superblock superblock)
      throws IOException {
    byte[] copies = new byte[(int) FileStateCodec.PAGE_OFFSET];
    SuperblockCodec.encode(MemorySegment.ofArray(copies), superblock);
    medium.write(0, ByteBuffer.wrap(copies));
  }

  private FsException givenUp(int number, BlockFileMedium medium, FsException cause) {
    medium.close();
    context.directory().discard(number);
    return cause;
  }

  /** A file as recovered, its blocks not yet in the index. */
  record Recovered(BlockFile file, BlockList blocks) {}

  /**
   * An existing file, recovered; null when it or its tables cannot be read: a bad sector there
   * takes the blocks of one file from this server, not the server from its cluster.
   *
   * @throws FsException for a file that is whole and not to be read here: another store's, or of
   *     another version
   */
  @Nullable Recovered open(int number) {
    BlockFileMedium medium;
    try {
      medium = context.directory().open(number);
    } catch (FsException e) {
      return leftOut("block file " + number, e);
    }
    boolean recovered = false;
    try {
      Recovered file = recover(number, medium);
      recovered = true;
      return file;
    } catch (IOException | InternalError e) {
      return leftOut(medium.name(), new FsException(Errno.EIO, "its tables", e));
    } catch (FsException e) {
      return leftOut(medium.name(), e);
    } finally {
      if (!recovered) {
        medium.close();
      }
    }
  }

  /** Only for EIO, which is the file's own; what else there is would meet all of them. */
  private @Nullable Recovered leftOut(String name, FsException cause) {
    if (cause.errno() != Errno.EIO) {
      throw cause;
    }
    context.counters().ioErrors.increment();
    LOG.error(
        "{}: unreadable block file skipped; other replicas serve its blocks. Check"
            + " the disk. If the file is permanently lost, stop the server, remove it, and"
            + " run 'distfs-server forget-missing' on its directory",
        name,
        cause);
    return null;
  }

  private Recovered recover(int number, BlockFileMedium medium) throws IOException {
    MemorySegment memory = medium.memory();
    if (memory.byteSize() < Geometry.HEAD_BYTES) {
      throw new FsException(
          Errno.EIO, medium.name() + ": has " + memory.byteSize() + " bytes, less than its header");
    }
    // Before anything touches it: a SIGBUS inside the CRC intrinsic would end the process.
    medium.load(0, Geometry.HEAD_BYTES);
    Superblock superblock = checked(SuperblockCodec.decode(memory, medium.name()), number, medium);
    Geometry geometry = superblock.geometry();
    FileState state = FileStateCodec.decode(memory);
    BlockFile file = new BlockFile(context, number, geometry, medium);
    if (context.directory().isSealed(number)) {
      file.sealedUntilRestart("sealed in an earlier run");
    }
    context.nextSequence().accumulateAndGet(state.nextSequence(), Math::max);
    BlockList listed = SuperblockCodec.needsRepair(memory) ? null : file.list().load(state);
    BlockList blocks = listed == null ? scan(file, superblock, state) : listed;
    file.restore(blocks);
    return new Recovered(file, blocks);
  }

  private BlockList scan(BlockFile file, Superblock superblock, FileState state)
      throws IOException {
    SlotCodec codec = new SlotCodec(context.store(), file.number());
    SlotScan.Found found = SlotScan.scan(file.medium(), file.geometry(), codec, state);
    report(file.medium(), state, found);
    if (!file.isSealed()) {
      repairOrSeal(file, superblock, state, found);
    }
    context.nextSequence().accumulateAndGet(found.sequenceMax() + 1, Math::max);
    return BlockList.of(found.blocks());
  }

  private Superblock checked(Superblock superblock, int number, BlockFileMedium medium) {
    if (!superblock.store().equals(context.store())) {
      throw new FsException(
          Errno.EINVAL,
          ("%s: belongs to store %s, this is store %s; point the server at its own" + " directory")
              .formatted(medium.name(), superblock.store(), context.store()));
    }
    if (superblock.fileNumber() != number) {
      throw new FsException(
          Errno.EINVAL,
          "%s: is file number %d by its superblock; restore its original name"
              .formatted(medium.name(), superblock.fileNumber()));
    }
    return superblock;
  }

  private void report(BlockFileMedium medium, FileState state, SlotScan.Found found) {
    context.counters().slotsDamaged.add(found.damaged().size());
    context.counters().overlapsResolved.add(found.overlaid().size());
    context.counters().bitmapWordsRepaired.add(found.bitmapWordsWrong());
    for (int unit : found.damaged()) {
      LOG.warn(
          "{}: slot of unit {} is damaged ({}); no block there",
          medium.name(),
          unit,
          state.clean() ? "it was intact when closed" : "torn by the crash, or later");
    }
    for (SlotHeader block : found.overlaid()) {
      LOG.warn("{}: {} overlaps a newer block; dropped", medium.name(), block);
    }
  }

  private void repairOrSeal(
      BlockFile file, Superblock superblock, FileState state, SlotScan.Found found) {
    try {
      repair(file, superblock, state, found);
    } catch (IOException | FsException | InternalError e) { // what could be read can be read on
      LOG.error("{}: read-only, its tables cannot be written", file.name(), e);
      file.sealedUntilRestart("its tables cannot be written");
    }
  }

  /** Brings the file in line with what was found, and says that it is in use, durably. */
  private void repair(BlockFile file, Superblock superblock, FileState state, SlotScan.Found found)
      throws IOException {
    BlockFileMedium medium = file.medium();
    boolean superblockDamaged = SuperblockCodec.needsRepair(medium.memory());
    if (superblockDamaged) {
      LOG.warn("{}: one copy of the superblock was damaged; rewritten", file.name());
      writeSuperblock(medium, superblock);
    }

    if (found.bitmapWordsWrong() > 0) {
      medium.write(
          file.geometry().bitmapOffset(),
          ByteBuffer.wrap(Bitmap.encode(found.bitmap(), file.geometry())));
    }
    // Cleared, or it would rise again when the newer block is deleted.
    for (SlotHeader block : found.overlaid()) {
      medium.write(
          file.geometry().slotOffset(block.unit()), ByteBuffer.allocate(SlotCodec.SLOT_BYTES));
    }
    if (state.clean()
        || superblockDamaged
        || found.bitmapWordsWrong() > 0
        || !found.overlaid().isEmpty()) {
      file.writeState(FileState.IN_USE);
      if (file.sync().isCompletedExceptionally()) { // sealed; what was found stays readable
        LOG.error("{}: fsync failed during recovery", file.name());
      }
    }
  }

  /** Puts a recovered file's blocks into the index; of two copies of one block the newer stays. */
  void index(Recovered recovered, IntFunction<BlockFile> files) {
    indexing.lock();
    try {
      for (BlockList.Entry entry : recovered.blocks().entries()) {
        index(recovered.file(), entry, files);
      }
    } finally {
      indexing.unlock();
    }
  }

  private void index(BlockFile file, BlockList.Entry entry, IntFunction<BlockFile> files) {
    long location = BlockLocation.of(file.number(), entry.unit(), entry.length());
    long other = context.index().putIfAbsent(entry.block(), location);
    if (other == BlockLocation.NONE) {
      return;
    }
    BlockFile otherFile = files.apply(BlockLocation.file(other));
    SlotHeader header = slot(file, entry.unit());
    SlotHeader otherHeader = slot(otherFile, BlockLocation.unit(other));
    LOG.warn(
        "block {} found twice: {} and {}; the newer stays", entry.block(), header, otherHeader);
    if (otherHeader != null && (header == null || otherHeader.sequence() > header.sequence())) {
      drop(file, entry.unit(), entry.length());
      return;
    }
    context.index().remove(entry.block());
    context.index().putIfAbsent(entry.block(), location);
    drop(otherFile, BlockLocation.unit(other), BlockLocation.length(other));
  }

  /** Null if it is damaged: a start from a list has not read it yet. */
  private static @Nullable SlotHeader slot(BlockFile file, int unit) {
    try {
      return file.header(unit);
    } catch (FsException e) {
      LOG.warn("slot of unit {} is unreadable: {}", unit, e.detail());
      return null;
    }
  }

  private static void drop(BlockFile file, int unit, int length) {
    try {
      file.delete(unit, length);
    } catch (FsException e) {
      LOG.warn("a duplicate keeps its space until the next start: {}", e.detail());
    }
  }
}
