package io.distfs.mount.state;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.wire.WireWriter;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Records in shared memory, which are consistent wherever their writer is killed. Thread-safe.
 *
 * <pre>
 *   slot:  i32 size | i32 selector | copy 1: size bytes | copy 2: size bytes
 * </pre>
 *
 * <p>Slots follow one another up to a size of 0. A record is written to the unselected copy, and
 * the store of the selector commits it; 0 marks a free slot. A record that outgrows its slot is
 * written to a larger one first, so of two slots with one key the larger counts.
 */
final class RecordSlots {
  private static final int SELECTOR = 4;
  private static final int COPIES = 8;

  /**
   * Handles stop at this share of the memory. All other records are bounded by theirs, or by the
   * heap.
   */
  private static final int HANDLE_SHARE = 4;

  private final ReentrantLock lock = new ReentrantLock();
  private final ByteBuffer memory;
  private final Format format;

  @GuardedBy("lock")
  private final WireWriter encoded = new WireWriter();

  @GuardedBy("lock")
  private final Map<StateRecord.Key, Integer> used = new HashMap<>();

  @GuardedBy("lock")
  private final Map<Integer, Deque<Integer>> freeBySize = new HashMap<>();

  /** Slots that a dead writer had yet to free. */
  @GuardedBy("lock")
  private final List<Integer> outgrown = new ArrayList<>();

  @GuardedBy("lock")
  private int end;

  @GuardedBy("lock")
  private long changes;

  /**
   * Only the owner's writes count. Those of a daemon that has handed over are of no consequence.
   */
  @GuardedBy("lock")
  private boolean isWritable;

  /** The bytes of a record. */
  interface Format {
    void write(WireWriter out, StateRecord record);

    /** The size of a copy. A multiple of 4. */
    int slotBytes(StateRecord record, int encodedBytes);

    /** Completes a copy that was just written. */
    default void seal(ByteBuffer copy, int encodedBytes) {}

    /** EBADMSG, unless the format has a record that stands for a damaged one. */
    StateRecord read(ByteBuffer copy, int slot);

    /** As {@link #read} where neither this slot nor any later one can be found. */
    StateRecord damagedSlot(int slot);
  }

  RecordSlots(ByteBuffer memory, Format format) {
    this.format = format;
    this.memory = memory.order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Reads all records, and continues from them. EBADMSG. */
  List<StateRecord> load() {
    lock.lock();
    try {
      used.clear();
      freeBySize.clear();
      outgrown.clear();
      Map<StateRecord.Key, StateRecord> records = new LinkedHashMap<>();
      for (end = 0; memory.getInt(end) != 0; end += COPIES + 2 * memory.getInt(end)) {
        int size = memory.getInt(end);
        int selector = memory.getInt(end + SELECTOR);
        if (size < 0 || !fits(size, memory.capacity()) || selector < 0 || selector > 2) {
          StateRecord damage = format.damagedSlot(end);
          records.put(damage.key(), damage);
          break;
        }
        if (selector == 0) {
          free(size).push(end);
          continue;
        }
        StateRecord record = format.read(memory.slice(copy(end, selector), size), end);
        Integer other = used.get(record.key());
        boolean counts = other == null || memory.getInt(other) < size;
        if (other != null) {
          outgrown.add(counts ? other : end);
        }
        if (counts) {
          records.put(record.key(), record);
          used.put(record.key(), end);
        }
      }
      return List.copyOf(records.values());
    } finally {
      lock.unlock();
    }
  }

  void put(StateRecord record) {
    lock.lock();
    try {
      if (!isWritable) {
        return;
      }
      encoded.clear();
      format.write(encoded, record);
      int size = format.slotBytes(record, encoded.size());
      StateRecord.Key key = record.key();
      Integer old = used.get(key);
      int slot = old != null && memory.getInt(old) >= size ? old : allocate(record, size);
      int selector = memory.getInt(slot + SELECTOR) == 1 ? 2 : 1;
      ByteBuffer copy = memory.slice(copy(slot, selector), memory.getInt(slot));
      format.seal(copy.put(encoded.toBuffer()), encoded.size());
      select(slot, selector);
      if (old == null || old != slot) {
        used.put(key, slot);
        release(old);
      }
    } finally {
      lock.unlock();
    }
  }

  void remove(StateRecord.Key key) {
    lock.lock();
    try {
      release(isWritable ? used.remove(key) : null);
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void release(@Nullable Integer slot) {
    if (slot != null) {
      select(slot, 0);
      free(memory.getInt(slot)).push(slot);
    }
  }

  /** Runs a step that changes the shared memory, unless another process owns that by now. */
  void whileWritable(Runnable step) {
    lock.lock();
    try {
      if (isWritable) {
        step.run();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Gives up the free slots behind the last record. Returns how many bytes are still needed. */
  int dropFreeTail() {
    lock.lock();
    try {
      int tail =
          used.values().stream()
              .mapToInt(slot -> slot + COPIES + 2 * memory.getInt(slot))
              .max()
              .orElse(0);
      memory.putInt(tail, 0);
      end = tail;
      freeBySize.values().forEach(slots -> slots.removeIf(slot -> slot >= tail));
      return tail + COPIES;
    } finally {
      lock.unlock();
    }
  }

  /** Grows with every write. */
  long changes() {
    lock.lock();
    try {
      return changes;
    } finally {
      lock.unlock();
    }
  }

  void beginWriting() {
    lock.lock();
    try {
      isWritable = true;
      for (int slot : outgrown) {
        release(slot);
      }
      outgrown.clear();
    } finally {
      lock.unlock();
    }
  }

  void endWriting() {
    lock.lock();
    try {
      isWritable = false;
    } finally {
      lock.unlock();
    }
  }

  /** Ends all writing, unless there was a write after that count. */
  boolean endWriting(long expectedChanges) {
    lock.lock();
    try {
      isWritable &= changes != expectedChanges;
      return !isWritable;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void select(int slot, int selector) {
    VarHandle.storeStoreFence();
    memory.putInt(slot + SELECTOR, selector);
    changes++;
  }

  private int copy(int slot, int selector) {
    return slot + COPIES + (selector - 1) * memory.getInt(slot);
  }

  @GuardedBy("lock")
  private int allocate(StateRecord record, int size) {
    Integer reused = free(size).poll();
    if (reused != null) {
      return reused;
    }
    boolean isHandle =
        record instanceof StateRecord.FileHandle || record instanceof StateRecord.DirectoryHandle;
    if (!fits(size, memory.capacity() / (isHandle ? HANDLE_SHARE : 1))) {
      throw new FsException(
          Errno.ENFILE,
          "the mount state is full, with " + used.size() + " records; close some files");
    }
    int slot = end;
    end += COPIES + 2 * size;
    // Dropped slots may have left their bytes here.
    memory.putInt(end, 0);
    memory.putInt(slot + SELECTOR, 0);
    VarHandle.storeStoreFence();
    memory.putInt(slot, size);
    return slot;
  }

  /** With room for the size that ends the slots. */
  @GuardedBy("lock")
  private boolean fits(int size, int limit) {
    return end + 2L * (COPIES + (long) size) <= limit;
  }

  @GuardedBy("lock")
  private Deque<Integer> free(int size) {
    return freeBySize.computeIfAbsent(size, _ -> new ArrayDeque<>());
  }
}
