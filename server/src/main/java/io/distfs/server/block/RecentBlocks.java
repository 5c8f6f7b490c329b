package io.distfs.server.block;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.cache.LruMap;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.runtime.Scheduler;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The blocks of one store that were read last, with their verified checksums. Thread-safe.
 *
 * <p>An entry is added under its block's pin, and invalidated when a replica of the block is
 * committed. So it cannot outlive the reuse of its units by the same ID.
 */
final class RecentBlocks {
  /** At most 2 MiB of checksums, for 2 GiB of data. */
  static final int BLOCKS_MAX = 512;

  /** Filling the page cache costs ten times the CPU of a direct read, and pays only for reuse. */
  static final int DIRECT_PASSES_MAX = 8;

  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final Map<BlockId, Entry> entries = new LruMap<>(BLOCKS_MAX, LruMap.Use.ACCESS);

  /** A replica whose slot and checksums were verified. */
  static final class Entry {
    final BlockReads.Held replica;
    final int[] checksums;
    private final AtomicLong bytesRead = new AtomicLong();

    Entry(BlockReads.Held replica, int[] checksums) {
      this.replica = replica;
      this.checksums = checksums;
    }

    /** Counts a read, and returns whether the block is popular enough for the page cache. */
    boolean countRead(int bytes) {
      return bytesRead.addAndGet(bytes) > (long) DIRECT_PASSES_MAX * replica.length();
    }
  }

  /** It may describe a replica that has been replaced or deleted. */
  @Nullable Entry get(BlockId block) {
    lock.lock();
    try {
      return entries.get(block);
    } finally {
      lock.unlock();
    }
  }

  void add(Entry entry) {
    lock.lock();
    try {
      entries.put(entry.replica.block(), entry);
    } finally {
      lock.unlock();
    }
  }

  void invalidate(BlockId block) {
    lock.lock();
    try {
      entries.remove(block);
    } finally {
      lock.unlock();
    }
  }
}
