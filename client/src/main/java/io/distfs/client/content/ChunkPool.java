package io.distfs.client.content;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.call.BeforeWait;
import io.distfs.client.call.ConcurrencyLimit;
import io.distfs.client.clock.Deadline;
import io.distfs.client.trace.CallTrace;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.inspect.WaitReason;
import io.distfs.shared.runtime.Scheduler;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The memory of all write buffers: chunks of fixed size off the heap, within a hard limit; writers
 * wait when it is used up. Only the collector frees a chunk, so that nothing that still sends from
 * one can touch foreign memory. Thread-safe.
 */
public final class ChunkPool {
  /** Bytes of one chunk. */
  public static final int CHUNK_BYTES = 64 << 10;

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

  @GuardedBy("lock")
  private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>();

  @GuardedBy("lock")
  private int allocated;

  @GuardedBy("lock")
  private boolean wasUsed;

  @GuardedBy("lock")
  private long usedNanos;

  /** A pool of at most so many bytes. */
  public ChunkPool(long bytesMax) {
    this.chunksMax = (int) Math.max(64, bytesMax / CHUNK_BYTES);
  }

  /**
   * So many chunks at once, so that two writers never wait for each other with half of what they
   * need.
   *
   * @param onPressure called, without any lock, each time there are not enough
   * @throws FsException ETIMEDOUT if nothing came free in time
   */
  public List<ByteBuffer> acquire(int count, Deadline deadline, Runnable onPressure) {
    List<ByteBuffer> chunks = tryTake(count);
    if (chunks != null) {
      return chunks;
    }
    CallTrace.expect(WaitReason.BUFFER);
    try (var _ = polling.acquire(1)) {
      for (chunks = tryTake(count); chunks == null; chunks = tryTake(count)) {
        if (deadline.passed()) {
          throw new FsException(
              Errno.ETIMEDOUT,
              "write buffer of " + chunksMax + " chunks stays full: data not saved");
        }
        onPressure.run();
        awaitFreed(count);
      }
      return chunks;
    }
  }

  private @Nullable List<ByteBuffer> tryTake(int count) {
    lock.lock();
    try {
      return free.size() + chunksMax - allocated >= count ? take(count) : null;
    } finally {
      lock.unlock();
    }
  }

  /** Gives chunks back. */
  public void release(List<ByteBuffer> chunks) {
    lock.lock();
    try {
      free.addAll(chunks);
      freed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Internal: leaves the free chunks to the collector if none was taken for a while. */
  public void trim(long nowNanos) {
    lock.lock();
    try {
      if (wasUsed) {
        wasUsed = false;
        usedNanos = nowNanos;
      } else if (nowNanos - usedNanos >= IDLE_NANOS_MAX) {
        allocated -= free.size();
        free.clear();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Bytes in use now. */
  public long usedBytes() {
    lock.lock();
    try {
      return (long) (allocated - free.size()) * CHUNK_BYTES;
    } finally {
      lock.unlock();
    }
  }

  /** Bytes of memory taken from the system. */
  public long allocatedBytes() {
    lock.lock();
    try {
      return (long) allocated * CHUNK_BYTES;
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
      if (chunk == null) {
        chunk = Arena.ofAuto().allocate(CHUNK_BYTES, 4096).asByteBuffer();
        allocated++;
      }
      taken.add(chunk);
    }
    return taken;
  }

  private void awaitFreed(int count) {
    CallTrace.expect(WaitReason.BUFFER);
    BeforeWait.waiting();
    boolean interrupted = Thread.interrupted();
    lock.lock();
    try {
      long left = WAIT_ROUND_NANOS;
      while (left > 0 && free.size() + chunksMax - allocated < count) {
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
