package io.distfs.client.content;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.call.BeforeWait;
import io.distfs.client.call.ConcurrencyLimit;
import io.distfs.client.clock.Deadline;
import io.distfs.client.journal.ChangeJournal;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.trace.CallTrace;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.inspect.WaitReason;
import io.distfs.shared.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The memory of all write buffers: chunks of fixed size off the heap, within a hard limit; writers
 * wait when it is used up. The memory of a chunk stays addressable, so that nothing that still
 * sends from one can touch foreign memory. A chunk is free once its writer and its journal record
 * have both let go of it. Thread-safe.
 */
public final class ChunkPool {
  /** Bytes of one chunk. */
  public static final int CHUNK_BYTES = StateJournal.CHUNK_BYTES;

  private static final long WAIT_ROUND_NANOS = 50_000_000L;
  private static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  /**
   * Each of these calls for a flush in every round; further writers sleep until it is their turn.
   */
  private static final int POLLING_MAX = 8;

  private final ConcurrencyLimit polling = new ConcurrencyLimit(POLLING_MAX);
  private final ReentrantLock lock = Scheduler.current().newLock();
  private final Condition freed = lock.newCondition();
  private final int chunksMax;
  private final ChangeJournal journal;

  @GuardedBy("lock")
  private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>();

  @GuardedBy("lock")
  private final IdentityHashMap<ByteBuffer, Slot> slots = new IdentityHashMap<>();

  @GuardedBy("lock")
  private final Map<Integer, Slot> slotsByIndex = new HashMap<>();

  @GuardedBy("lock")
  private final BitSet indexes = new BitSet();

  @GuardedBy("lock")
  private boolean wasUsed;

  @GuardedBy("lock")
  private long usedNanos;

  private static final class Slot {
    final int index;
    final ByteBuffer memory;
    int holders;

    Slot(int index, ByteBuffer memory) {
      this.index = index;
      this.memory = memory;
    }
  }

  /** A pool of at most so many bytes, without a journal. */
  public ChunkPool(long bytesMax) {
    this(bytesMax, new ChangeJournal(StateJournal.NONE));
  }

  /** A pool in the memory of a journal. */
  public ChunkPool(long bytesMax, ChangeJournal journal) {
    this.chunksMax = (int) Math.max(64, bytesMax / CHUNK_BYTES);
    this.journal = journal;
    journal.onChunkRemoved(index -> release(List.of(memoryOf(index))));
  }

  ChangeJournal journal() {
    return journal;
  }

  /** Holds a chunk for its journal record, and returns its index. */
  int retain(ByteBuffer chunk) {
    lock.lock();
    try {
      Slot slot = Objects.requireNonNull(slots.get(chunk));
      slot.holders++;
      return slot.index;
    } finally {
      lock.unlock();
    }
  }

  /** Holds a chunk for a predecessor's record, before any chunk is acquired. */
  public void inherit(int index) {
    lock.lock();
    try {
      allocate(index).holders = 1;
    } finally {
      lock.unlock();
    }
  }

  /** Of a chunk that has a record. */
  public ByteBuffer memoryOf(int index) {
    lock.lock();
    try {
      return Objects.requireNonNull(slotsByIndex.get(index)).memory;
    } finally {
      lock.unlock();
    }
  }

  /**
   * So many chunks at once, so that two writers never wait for each other with half of what they
   * need.
   *
   * @param reserved how many more must be free, and stay so
   * @param onPressure called, without any lock, each time there are not enough
   * @throws FsException ETIMEDOUT if nothing came free in time
   */
  public List<ByteBuffer> acquire(int count, int reserved, Deadline deadline, Runnable onPressure) {
    List<ByteBuffer> chunks = tryTake(count, reserved);
    if (chunks != null) {
      return chunks;
    }
    CallTrace.expect(WaitReason.BUFFER);
    try (var _ = polling.acquire(1)) {
      for (chunks = tryTake(count, reserved); chunks == null; chunks = tryTake(count, reserved)) {
        if (deadline.passed()) {
          throw new FsException(
              Errno.ETIMEDOUT,
              "write buffer of " + chunksMax + " chunks stays full: data not saved");
        }
        onPressure.run();
        awaitFreed(count + reserved);
      }
      return chunks;
    }
  }

  private @Nullable List<ByteBuffer> tryTake(int count, int reserved) {
    lock.lock();
    try {
      return free.size() + chunksMax - slots.size() >= count + reserved ? take(count) : null;
    } finally {
      lock.unlock();
    }
  }

  /** Gives chunks back. */
  public void release(List<ByteBuffer> chunks) {
    lock.lock();
    try {
      for (ByteBuffer chunk : chunks) {
        if (--Objects.requireNonNull(slots.get(chunk)).holders == 0) {
          free.add(chunk);
        }
      }
      freed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Internal: gives the free chunks back to the system if none was taken for a while. */
  public void trim(long nowNanos) {
    lock.lock();
    try {
      if (wasUsed) {
        wasUsed = false;
        usedNanos = nowNanos;
      } else if (nowNanos - usedNanos >= IDLE_NANOS_MAX) {
        usedNanos = nowNanos;
        for (ByteBuffer chunk = free.poll(); chunk != null; chunk = free.poll()) {
          int index = Objects.requireNonNull(slots.remove(chunk)).index;
          slotsByIndex.remove(index);
          indexes.clear(index);
          journal.state().discardChunk(index);
        }
        journal.state().trim();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Bytes in use now. */
  public long usedBytes() {
    lock.lock();
    try {
      return (long) (slots.size() - free.size()) * CHUNK_BYTES;
    } finally {
      lock.unlock();
    }
  }

  /** Bytes of memory taken from the system. */
  public long allocatedBytes() {
    lock.lock();
    try {
      return (long) slots.size() * CHUNK_BYTES;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private List<ByteBuffer> take(int count) {
    wasUsed = true;
    List<ByteBuffer> taken = new ArrayList<>(count);
    while (taken.size() < count) {
      ByteBuffer chunk = free.poll();
      Slot slot = chunk == null ? allocate(indexes.nextClearBit(0)) : slots.get(chunk);
      Objects.requireNonNull(slot).holders = 1;
      taken.add(slot.memory);
    }
    return taken;
  }

  @GuardedBy("lock")
  private Slot allocate(int index) {
    Slot slot = new Slot(index, journal.state().chunk(index));
    slots.put(slot.memory, slot);
    slotsByIndex.put(index, slot);
    indexes.set(index);
    return slot;
  }

  private void awaitFreed(int count) {
    CallTrace.expect(WaitReason.BUFFER);
    BeforeWait.waiting();
    boolean interrupted = Thread.interrupted();
    lock.lock();
    try {
      long left = WAIT_ROUND_NANOS;
      while (left > 0 && free.size() + chunksMax - slots.size() < count) {
        left = Scheduler.current().awaitNanos(freed, left);
      }
    } catch (InterruptedException e) {
      interrupted = true;
    } finally {
      lock.unlock();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
