package io.distfs.server.block.space;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.server.block.format.BlockList;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The blocks of a {@link BlockIndex} by file and by ID, so that a page of either order costs no
 * scan of the hash tables. Those decide what is present; this holds candidates. A block that comes
 * or goes during a call may be left out. Thread-safe.
 */
public final class BlockOrder {
  /** A larger range is split. */
  private static final int RANGE_IDS_MAX = 4096;

  private final LongUnaryOperator locations;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final TreeMap<Integer, IdLog> files = new TreeMap<>();

  /** Each has the IDs from its key to before the next key. */
  @GuardedBy("lock")
  private final TreeMap<Long, IdLog> ranges = new TreeMap<>();

  BlockOrder(LongUnaryOperator locations) {
    this.locations = locations;
  }

  /** After the index has gained this entry. */
  void added(long block, long location) {
    lock.lock();
    try {
      files.computeIfAbsent(BlockLocation.file(location), _ -> new IdLog()).add(block);
      IdLog range = ranges.computeIfAbsent(rangeOf(block), _ -> new IdLog());
      range.add(block);
      if (range.count() > RANGE_IDS_MAX) {
        split(range);
      }
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private long rangeOf(long block) {
    return Objects.requireNonNullElse(ranges.floorKey(block), Long.MIN_VALUE);
  }

  @GuardedBy("lock")
  private void split(IdLog range) {
    long[] ids = IdLog.present(range.ids(), this::isPresent);
    int half = Math.min(ids.length, RANGE_IDS_MAX / 2);
    range.reset(Arrays.copyOf(ids, half));
    if (half < ids.length) {
      IdLog upper = new IdLog();
      upper.reset(Arrays.copyOfRange(ids, half, ids.length));
      ranges.put(ids[half], upper);
    }
  }

  /** After the index has lost this entry. */
  void removed(long block, long location) {
    int file = BlockLocation.file(location);
    lock.lock();
    try {
      files.computeIfPresent(file, (_, log) -> shrunk(log, id -> isIn(file, id)));
      ranges.computeIfPresent(rangeOf(block), (_, log) -> shrunk(log, this::isPresent));
    } finally {
      lock.unlock();
    }
  }

  private static @Nullable IdLog shrunk(IdLog log, LongPredicate isPresent) {
    log.noteRemoval(isPresent);
    return log.count() == 0 ? null : log;
  }

  private boolean isPresent(long block) {
    return locations.applyAsLong(block) != BlockLocation.NONE;
  }

  private boolean isIn(int file, long block) {
    return isOf(file, locations.applyAsLong(block));
  }

  private static boolean isOf(int file, long location) {
    return location != BlockLocation.NONE && BlockLocation.file(location) == file;
  }

  /** The next higher number of a file that may have blocks, or null. */
  public @Nullable Integer fileAfter(int file) {
    lock.lock();
    try {
      return files.higherKey(file);
    } finally {
      lock.unlock();
    }
  }

  /** The blocks of one file. */
  public BlockList inFile(int file) {
    List<BlockList.Entry> entries = new ArrayList<>();
    for (long block : IdLog.present(candidatesIn(file), _ -> true)) {
      long location = locations.applyAsLong(block);
      if (isOf(file, location)) {
        entries.add(
            new BlockList.Entry(
                block, BlockLocation.unit(location), BlockLocation.length(location)));
      }
    }
    entries.sort(Comparator.comparingInt(BlockList.Entry::unit));
    return new BlockList(entries);
  }

  private long[] candidatesIn(int file) {
    lock.lock();
    try {
      IdLog log = files.get(file);
      return log == null ? new long[0] : log.ids();
    } finally {
      lock.unlock();
    }
  }

  /** The first IDs with {@code after < id <= last}, ascending. */
  public List<BlockId> between(long after, long last, int countMax) {
    List<BlockId> found = new ArrayList<>();
    lock.lock();
    try {
      for (IdLog range : ranges.subMap(rangeOf(after), true, last, true).values()) {
        for (long block :
            IdLog.present(range.ids(), id -> after < id && id <= last && isPresent(id))) {
          found.add(new BlockId(block));
          if (found.size() == countMax) {
            return found;
          }
        }
      }
      return found;
    } finally {
      lock.unlock();
    }
  }

  void clear() {
    lock.lock();
    try {
      files.clear();
      ranges.clear();
    } finally {
      lock.unlock();
    }
  }
}
