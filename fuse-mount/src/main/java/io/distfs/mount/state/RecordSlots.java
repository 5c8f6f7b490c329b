package io.distfs.mount.state;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A journal in shared memory, which is consistent wherever its writer is killed. Thread-safe.
 *
 * <pre>
 *   slot:  i32 size | i32 selector | copy 1: size bytes | copy 2: size bytes
 * </pre>
 *
 * <p>Slots follow one another up to a size of 0. A record is written to the unselected copy, and
 * the store of the selector commits it; 0 marks a free slot.
 */
public final class RecordSlots implements StateJournal {
  private static final int SELECTOR = 4;
  private static final int COPIES = 8;

  /**
   * Handles stop at this share of the memory. All other records are bounded by theirs, or by the
   * heap.
   */
  private static final int HANDLE_SHARE = 4;

  private final ReentrantLock lock = new ReentrantLock();
  private final ByteBuffer memory;

  @GuardedBy("lock")
  private final WireWriter encoded = new WireWriter();

  @GuardedBy("lock")
  private final Map<StateRecord.Key, Integer> used = new HashMap<>();

  @GuardedBy("lock")
  private final Map<Integer, Deque<Integer>> freeBySize = new HashMap<>();

  @GuardedBy("lock")
  private int end;

  @GuardedBy("lock")
  private long changes;

  /**
   * Only the owner's writes count. Those of a daemon that has handed over are of no consequence.
   */
  @GuardedBy("lock")
  private boolean isWritable;

  RecordSlots(ByteBuffer memory) {
    this.memory = memory.order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Reads all records, and continues from them. EBADMSG. */
  public List<StateRecord> load() {
    lock.lock();
    try {
      used.clear();
      freeBySize.clear();
      List<StateRecord> records = new ArrayList<>();
      for (end = 0; memory.getInt(end) != 0; end += COPIES + 2 * memory.getInt(end)) {
        int size = memory.getInt(end);
        int selector = memory.getInt(end + SELECTOR);
        if (size < 0 || !fits(size, memory.capacity()) || selector < 0 || selector > 2) {
          throw new FsException(Errno.EBADMSG, "the mount state has a damaged slot at " + end);
        }
        if (selector == 0) {
          free(size).push(end);
        } else {
          records.add(
              RecordCodec.read(
                  new WireReader("mount state", memory.slice(copy(end, selector), size))));
          used.put(records.getLast().key(), end);
        }
      }
      return records;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void put(StateRecord record) {
    lock.lock();
    try {
      if (!isWritable) {
        return;
      }
      encoded.clear();
      RecordCodec.write(encoded, record);
      StateRecord.Key key = record.key();
      Integer slot = used.get(key);
      if (slot == null) {
        slot = allocate(record);
        used.put(key, slot);
      }
      int selector = memory.getInt(slot + SELECTOR) == 1 ? 2 : 1;
      memory.slice(copy(slot, selector), memory.getInt(slot)).put(encoded.toBuffer());
      select(slot, selector);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void remove(StateRecord.Key key) {
    lock.lock();
    try {
      Integer slot = isWritable ? used.remove(key) : null;
      if (slot != null) {
        select(slot, 0);
        free(memory.getInt(slot)).push(slot);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Grows with every write. */
  public long changes() {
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
  private int allocate(StateRecord record) {
    int size = RecordCodec.bytesMax(record);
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
    memory.putInt(slot, size);
    end += COPIES + 2 * size;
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
