package io.distfs.server.block;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.server.block.format.BlockList;
import io.distfs.server.block.format.FileState;
import io.distfs.server.block.format.FileStateCodec;
import io.distfs.server.block.format.Geometry;
import io.distfs.server.block.format.LittleEndian;
import io.distfs.server.block.format.SlotCodec;
import io.distfs.server.block.format.SlotHeader;
import io.distfs.server.block.medium.BlockFileMedium;
import io.distfs.server.block.space.UnitAllocator;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.runtime.Scheduler;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One open block file: its space, its slots and its forces. Thread-safe; the lock guards the
 * allocator and its counts, and is never held across a memory access of the file, a force or a
 * callback.
 *
 * <p>Life of a run of units:
 *
 * <pre>
 *        reserve           commit: checksums, header     force
 *  free ---------> written ----------------------------> ------> block (index)
 *   ^                |  abandon: no header was written              | delete: slot cleared
 *   |<---------------+                                              v
 *   +<------------------------------------------------ force ---- cleared, until unpinned
 * </pre>
 *
 * <p>Why a deleted block cannot rise again over reused space: its units become free only after a
 * force that began after its slot was cleared. So when the first byte of a later block is stored,
 * no power cut can bring the old slot back. Before that force a crash may bring it back, whole,
 * with data nobody has overwritten; the caller deletes it once more. (Recovery still lets the
 * greater sequence win where slots overlap: a device that lied about a force is then seen and
 * counted.)
 *
 * <p>Nothing is stored through the mapping, and nothing is read from it before it is loaded: a
 * thread in a page fault cannot reach a safepoint, so one hung disk would stop the whole JVM.
 */
final class BlockFile {
  private static final Logger LOG = LoggerFactory.getLogger(BlockFile.class);

  /** Deleted bytes that may wait for somebody else's force before we ask for one: 64 MiB. */
  private static final long DELETED_BYTES_MAX = 64L << 20;

  /** What {@link #reserve} says when a run may be free after a {@link #sync}. */
  static final int AFTER_SYNC = -2;

  private final StoreContext context;
  private final int number;
  private final Geometry geometry;
  private final BlockFileMedium medium;
  private final SlotCodec codec;

  private final GroupCommit group;
  private final CleanFlag clean;
  private final ListKeeper list;
  private final Pins pins = new Pins();
  private final AtomicReference<@Nullable String> sealedWhy = new AtomicReference<>();
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final UnitAllocator allocator;

  /** Slots cleared so far, and how many of them are durable. */
  private final AtomicLong cleared = new AtomicLong();

  private final AtomicLong clearedForced = new AtomicLong();

  /** Units of deleted blocks that a force has yet to give back to the allocator. */
  @GuardedBy("lock")
  private int deletedUnits;

  /** What the allocator could give; read without the lock to pass by full files. */
  private volatile int longestRun;

  private volatile boolean evacuating;

  BlockFile(StoreContext context, int number, Geometry geometry, BlockFileMedium medium) {
    this.context = context;
    this.number = number;
    this.geometry = geometry;
    this.medium = medium;
    codec = new SlotCodec(context.store(), number);

    allocator = new UnitAllocator(geometry.unitCount());
    longestRun = geometry.unitCount();
    group = new GroupCommit(medium, context.forces(), context.counters(), this::seal);
    clean = new CleanFlag(this);
    list = new ListKeeper(context, this, clean);
  }

  /** Takes the space of the blocks that recovery found, in ascending order of units. */
  void restore(BlockList blocks) {
    lock.lock();
    try {
      for (BlockList.Entry block : blocks.entries()) {
        allocator.restore(block.unit(), geometry.units(block.length()));
      }
      longestRun = allocator.longestRun();
    } finally {
      lock.unlock();
    }
  }

  int number() {
    return number;
  }

  Geometry geometry() {
    return geometry;
  }

  String name() {
    return medium.name();
  }

  /** Where other processes find it; null when it is no file of a filesystem. */
  @Nullable Path path() {
    return context.directory().path(number);
  }

  BlockFileMedium medium() {
    return medium;
  }

  /**
   * Bytes as the device has them, whatever the page cache holds.
   *
   * @throws FsException EIO when they cannot be read, and the file is sealed
   */
  MemorySegment readDirect(long offset, int bytes) {
    ByteBuffer into = ByteBuffer.allocate(bytes);
    try {
      medium.readDirect(offset, into);
    } catch (IOException e) {
      throw deviceFailed(offset, e);
    }
    return MemorySegment.ofBuffer(into);
  }

  /** As {@link #header}, from the device. */
  @Nullable SlotHeader headerOnDisk(int unit) {
    return codec.decode(readDirect(geometry.slotOffset(unit), SlotCodec.SLOT_BYTES), 0);
  }

  /** While set, the file takes no new blocks. */
  void setEvacuating(boolean now) {
    evacuating = now;
  }

  CleanFlag clean() {
    return clean;
  }

  ListKeeper list() {
    return list;
  }

  Pins pins() {
    return pins;
  }

  /** Units that are free, and such as a {@link #sync} would make free. */
  int vacantUnits() {
    lock.lock();
    try {
      return allocator.freeCount() + deletedUnits;
    } finally {
      lock.unlock();
    }
  }

  boolean isSealed() {
    return sealedWhy.get() != null;
  }

  /**
   * A pinned run of units for a new block, {@link #AFTER_SYNC}, or {@link UnitAllocator#NONE}; of
   * one moment, so that space on its way from deleted to free is not missed.
   */
  int reserve(int units) {
    if (isSealed() || evacuating || list.missesBlocks()) {
      return UnitAllocator.NONE;
    }
    int unit;
    lock.lock();
    try {
      unit = allocator.allocate(units);
      longestRun = allocator.longestRun();
      if (unit == UnitAllocator.NONE
          && deletedUnits > 0
          && deletedUnits + allocator.freeCount() >= units) {
        unit = AFTER_SYNC;
      }
    } catch (IllegalStateException e) { // other files have room, and a restart counts anew
      LOG.error("{}: its free space contradicts itself; no new blocks", medium.name(), e);
      sealedUntilRestart("its free-space map is inconsistent");
      unit = UnitAllocator.NONE;
    } finally {
      lock.unlock();
    }
    if (unit >= 0) {
      pins.pin(unit);
    }
    return unit;
  }

  /** Whether a run of that length was free a moment ago; without the lock. */
  boolean mayHold(int units) {
    return longestRun >= units && !isSealed();
  }

  /** Takes all units, if no block has any: then nobody uses the file's memory any more. */
  boolean reserveAll() {
    if (isSealed() || list.missesBlocks()) {
      return false;
    }
    lock.lock();
    try {
      boolean empty = allocator.allocate(geometry.unitCount()) >= 0;
      longestRun = allocator.longestRun();
      return empty;
    } finally {
      lock.unlock();
    }
  }

  /** Undoes {@link #reserveAll}. */
  void releaseAll() {
    free(0, geometry.unitCount(), 0);
  }

  /** Closes a file that nobody uses, without writing to it. */
  void end() {
    list.end();
    group.end();
  }

  /** Gives back a run that never got a header: nothing on disk speaks of it. */
  void abandon(int unit, int units) {
    pins.unpin(unit);
    free(unit, units, 0);
  }

  /** Frees a run and takes so many units off the deleted ones, in one step. */
  private void free(int unit, int units, int ofDeleted) {
    lock.lock();
    try {
      allocator.free(unit, units);
      deletedUnits -= ofDeleted;
      longestRun = allocator.longestRun();
    } finally {
      lock.unlock();
    }
  }

  private long addDeleted(int units) {
    lock.lock();
    try {
      deletedUnits += units;
      return deletedUnits;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Writes a piece of a reserved run's data, at a multiple of 4 KiB; it is not consumed.
   *
   * @throws FsException ENOSPC when the device has no room for it after all, which may pass; EIO
   *     when it fails, and the file is sealed
   */
  void store(long offset, ByteBuffer piece) {
    requireWritable();
    int start = piece.position();
    int nearTables = Math.clamp(geometry.directOffset() - offset, 0, piece.remaining());
    int rest = piece.remaining() - nearTables;
    try {
      if (nearTables > 0) {
        medium.write(offset, piece.slice(start, nearTables));
      }
      if (rest > 0) {
        medium.writeDirect(offset + nearTables, piece.slice(start + nearTables, rest));
      }
    } catch (IOException e) {
      throw deviceFailed(offset, e);
    }
  }

  /**
   * Makes a block of a reserved run whose data is stored: checksums, then header, then a force that
   * covers all three. Before it, any of them may be on disk without the others; the header's
   * checksum of checksums and the checksums then show what is missing, and nobody was promised it.
   */
  void commit(
      SlotHeader header, int[] checksums, ForceRequest request, @Nullable FsyncBatch batch) {
    requireWritable();
    context.recent().invalidate(new BlockId(header.block()));
    clean.clear();
    storeChecksums(header.unit(), checksums);
    byte[] slot = new byte[SlotCodec.SLOT_BYTES];
    codec.encode(MemorySegment.ofArray(slot), 0, header);
    writeTable(geometry.slotOffset(header.unit()), slot);
    if (batch == null) {
      group.add(request, true);
    } else {
      batch.add(group, request);
    }
  }

  /** Writes the checksums of a reserved run ahead of {@link #commit}. */
  void storeChecksums(int unit, int[] checksums) {
    byte[] bytes = new byte[checksums.length * Geometry.CHECKSUM_BYTES];
    MemorySegment.copy(
        checksums, 0, MemorySegment.ofArray(bytes), LittleEndian.INT, 0, checksums.length);
    writeTable(geometry.checksumOffset(unit), bytes);
  }

  /** ENOSPC passes, and is no reason to seal the file. */
  void writeTable(long offset, byte[] bytes) {
    try {
      medium.write(offset, ByteBuffer.wrap(bytes));
    } catch (IOException e) {
      throw deviceFailed(offset, e);
    }
  }

  private void loadTable(long offset, int bytes) {
    try {
      medium.load(offset, bytes);
    } catch (IOException e) {
      throw deviceFailed(offset, e);
    }
  }

  /**
   * Clears a block's slot and gives its space back once that is durable and nobody reads it.
   *
   * @throws FsException ENOSPC when the device has no room even for that: the block is still there
   */
  void delete(int unit, int length) {
    if (isSealed() || !clearsFlag()) {
      return; // it is back after a restart, whole, to be deleted again
    }
    writeTable(geometry.slotOffset(unit), new byte[SlotCodec.SLOT_BYTES]);
    long _ = cleared.incrementAndGet();
    pins.whenFree(unit, () -> release(unit, geometry.units(length)));
  }

  /** False if the attempt has sealed the file. */
  private boolean clearsFlag() {
    try {
      clean.clear();
      return true;
    } catch (FsException e) {
      if (!isSealed()) {
        throw e;
      }
      return false;
    }
  }

  /** Whether an fsync would free units. */
  boolean hasDeletedUnits() {
    return addDeleted(0) > 0;
  }

  private void release(int unit, int units) {
    long bytes = addDeleted(units) * geometry.unitBytes();
    group.add(new Release(unit, units), bytes >= DELETED_BYTES_MAX);
  }

  /** The header in a unit's slot, or null. */
  @Nullable SlotHeader header(int unit) {
    loadTable(geometry.slotOffset(unit), SlotCodec.SLOT_BYTES);
    return codec.decode(medium.memory(), geometry.slotOffset(unit));
  }

  /** The stored checksums of a block. */
  int[] checksums(int unit, int length) {
    int[] checksums = new int[Geometry.checksumCount(length)];
    long at = geometry.checksumOffset(unit);
    loadTable(at, checksums.length * Geometry.CHECKSUM_BYTES);
    MemorySegment.copy(medium.memory(), LittleEndian.INT, at, checksums, 0, checksums.length);
    return checksums;
  }

  /** Completes when everything stored so far is durable. Forces on the calling thread. */
  CompletableFuture<@Nullable Void> sync() {
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    group.add(new Sync(done), false);
    group.run();
    return done;
  }

  /** Waits for a {@link #sync}. */
  void awaitSync() {
    BlockFiles.await(sync(), name() + ": fsync");
  }

  /** A mark for {@link #deletesForced} after a force; -1 if all deletes are durable already. */
  long deletesToForce() {
    long now = cleared.get();
    return clearedForced.get() >= now ? -1 : now;
  }

  /** What was deleted before that mark was taken is durable. */
  void deletesForced(long mark) {
    long _ = clearedForced.accumulateAndGet(mark, Math::max);
  }

  /**
   * After this the file takes no more writes, ever; until the server ends only, if it was closed
   * under who worked on it: nothing is wrong with the disk.
   */
  void seal(String why, Throwable cause) {
    if (sealedWhy.compareAndSet(null, why)) {
      context.counters().filesSealed.increment();
      LOG.error(
          "{}: sealed, its blocks stay readable: {}: {}",
          medium.name(),
          why,
          String.valueOf(cause));
      if (!(cause instanceof ClosedChannelException)) {
        context.directory().seal(number, why + ": " + cause);
      }
    }
  }

  /** Seals the file for this life only, or takes over the seal of an earlier one. */
  void sealedUntilRestart(String why) {
    sealedWhy.set(why);
    context.counters().filesSealed.increment();
  }

  /** The error of bytes the device could not read or take: EIO, and the file is sealed. */
  FsException deviceFailed(long offset, Throwable cause) {
    context.counters().ioErrors.increment();
    seal("I/O error at offset " + offset, cause);
    return new FsException(
        Errno.EIO, "%s: I/O error at offset %d".formatted(medium.name(), offset), cause);
  }

  private void requireWritable() {
    String why = sealedWhy.get();
    if (why != null) {
      throw new FsException(Errno.EIO, medium.name() + ": block file is sealed: " + why);
    }
  }

  BitSet takenUnits() {
    lock.lock();
    try {
      return allocator.taken();
    } finally {
      lock.unlock();
    }
  }

  void writeState(FileState state) throws IOException {
    MemorySegment head = MemorySegment.ofArray(new byte[Geometry.HEAD_BYTES]);
    FileStateCodec.encode(head, state);
    medium.write(
        FileStateCodec.PAGE_OFFSET,
        head.asSlice(FileStateCodec.PAGE_OFFSET, Geometry.PAGE_BYTES).asByteBuffer());
  }

  /** A deleted block's space, on its way back. */
  private final class Release implements ForceRequest {
    private final int unit;
    private final int units;

    Release(int unit, int units) {
      this.unit = unit;
      this.units = units;
    }

    @Override
    public void forced() {

      free(unit, units, units);
    }

    @Override
    public void failed(FsException cause) {
      addDeleted(-units); // lost with the sealed file
    }
  }

  /** Somebody waiting for a force. */
  private record Sync(CompletableFuture<@Nullable Void> done) implements ForceRequest {
    @Override
    public void forced() {
      done.complete(null);
    }

    @Override
    public void failed(FsException cause) {
      done.completeExceptionally(cause);
    }
  }
}
