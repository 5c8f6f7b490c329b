package io.distfs.server.block;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.server.block.format.Bitmap;
import io.distfs.server.block.format.BlockList;
import io.distfs.server.block.format.BlockListCodec;
import io.distfs.server.block.format.Crc;
import io.distfs.server.block.format.FileState;
import io.distfs.server.block.format.FileStateCodec;
import io.distfs.server.block.format.Geometry;
import io.distfs.server.block.format.SlotCodec;
import io.distfs.server.block.medium.BlockFileMedium;
import io.distfs.shared.runtime.Scheduler;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the block list of one open file, which spares the next start the scan of its slots.
 * Thread-safe.
 *
 * <p>A list is taken from the index, and only if its blocks occupy exactly the allocated units.
 * Units are allocated before their slot is written and until it is durably cleared, so no write or
 * deletion is in flight then. One that begins later passes {@link CleanFlag#clear}.
 */
final class ListKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(ListKeeper.class);

  /** A list and its invalidation cost three fsyncs, which a file in use is spared. */
  static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long RETRY_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);
  private static final long NEVER = -1;

  private final StoreContext context;
  private final BlockFile file;
  private final CleanFlag flag;
  private final StoredList stored;

  /** Held across I/O to keep the file open. Readers and writers of blocks never take it. */
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private boolean ended;

  private volatile long changesListed = NEVER;
  private volatile boolean missesBlocks;

  // Confined to the caller of takeTurn.
  private long changesSeen = NEVER;
  private long dueNanos;
  private long delayNanos;

  ListKeeper(StoreContext context, BlockFile file, CleanFlag flag) {
    this.context = context;
    this.file = file;
    this.flag = flag;
    this.stored = new StoredList(context.directory(), file);
  }

  /** At a start: the file's blocks, or null if its slots have to be scanned. */
  @Nullable BlockList load(FileState state) {
    BlockList list = stored.read(state);
    changesListed = list == null ? NEVER : flag.changes();
    return list;
  }

  /** Whether slots hold blocks that the index lacks, so that free units may not be free. */
  boolean missesBlocks() {
    return missesBlocks;
  }

  private boolean needsList() {
    return changesListed != flag.changes() && !file.isSealed() && !missesBlocks;
  }

  /** Whether to call {@link #write} now: the file is idle, and no attempt has just failed. */
  boolean takeTurn(long nowNanos) {
    if (changesSeen != flag.changes()) {
      changesSeen = flag.changes();
      delayNanos = IDLE_NANOS;
      dueNanos = nowNanos + delayNanos;
    }
    if (!needsList() || nowNanos - dueNanos < 0) {
      return false;
    }
    dueNanos = nowNanos + delayNanos;
    delayNanos = Math.min(RETRY_NANOS_MAX, 2 * delayNanos);
    return true;
  }

  /**
   * Writes the list, unless it is current or a change is in flight. See {@link StoredList#write}.
   */
  void write(long reserveBytes) {
    lock.lock();
    try {
      if (!ended && needsList()) {
        writeIfSettled(reserveBytes);
      }
    } finally {
      lock.unlock();
    }
  }

  private void writeIfSettled(long reserveBytes) {
    long changes = flag.changes();
    if (file.hasDeletedUnits()) {
      file.awaitSync();
    }
    BlockList list = context.index().order().inFile(file.number());
    Geometry geometry = file.geometry();
    BitSet units = list.units(geometry);
    if (!units.equals(file.takenUnits()) || changes != flag.changes()) {
      return;
    }
    byte[] bytes = BlockListCodec.encode(list, geometry);
    byte[] bitmap = Bitmap.encode(units, geometry);
    stored.write(bytes, reserveBytes);
    file.writeTable(geometry.bitmapOffset(), bitmap);
    file.awaitSync(); // also covers slots that a killed process left in the page cache
    FileState state =
        new FileState(
            true, Crc.of(bitmap), context.nextSequence().get(), bytes.length, Crc.of(bytes));
    if (flag.set(state, changes)) {
      file.awaitSync();
      changesListed = changes;
    }
  }

  /**
   * Looks for slots that a current list lacks, as after a device has lost an fsynced write. The
   * other direction is checked with each block. An I/O error seals the file.
   */
  void verify() {
    lock.lock();
    try {
      if (!ended && !file.isSealed() && changesListed == flag.changes()) {
        compareWithSlots();
      }
    } catch (IOException | InternalError e) {
      throw file.deviceFailed(file.geometry().slotsOffset(), e);
    } finally {
      lock.unlock();
    }
  }

  private void compareWithSlots() throws IOException {
    BlockFileMedium medium = file.medium();
    medium.load(0, Geometry.HEAD_BYTES);
    BlockList list = stored.read(FileStateCodec.decode(medium.memory()));
    if (list == null) {
      changesListed = NEVER;
      return;
    }
    SlotCodec codec = new SlotCodec(context.store(), file.number());
    BlockList slots =
        BlockList.of(SlotScan.scan(medium, file.geometry(), codec, FileState.IN_USE).blocks());
    if (changesListed == flag.changes()
        && !new HashSet<>(list.entries()).containsAll(slots.entries())) {
      missesBlocks = true;
      context.counters().checksumMismatches.increment();
      LOG.error(
          "{}: has blocks that its block list lacks, and takes no new ones. Check the disk, and restart the server to recover them",
          file.name());
      flag.clear();
    }
  }

  /** Waits for I/O in flight, and starts no more. */
  void end() {
    lock.lock();
    try {
      ended = true;
    } finally {
      lock.unlock();
    }
  }
}
