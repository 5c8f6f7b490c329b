package io.distfs.client.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.block.BlockSlice;
import io.distfs.client.cache.Readahead;
import io.distfs.client.call.Waiting;
import io.distfs.client.content.CommittedContent;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The readahead of one descriptor: it prefetches the live ranges of the file one step at a time,
 * and the file map before them. Thread-safe. Prefetched bytes are found by block, not by file
 * offset, so a change of the file can waste them but not make them stale.
 */
final class ReadWindow {
  private static final Logger LOG = LoggerFactory.getLogger(ReadWindow.class);

  /** Steps end at multiples of this file offset. */
  private static final int STEP_BYTES = CachedBlocks.SPAN_BYTES;

  /** How far beyond the prefetched data the map is kept known. */
  private static final long MAP_LEAD_BYTES = 4L << 20;

  /** How far beyond it blocks are announced. */
  private static final long ANNOUNCED_BYTES = 64L << 20;

  /** After that a reader sends a query of its own, under its own deadline. */
  private static final long MAP_WAIT_MILLIS_MAX = 1000;

  private final OpenInode file;
  private final boolean isEnabled;
  private final AtomicLong readBytes = new AtomicLong();
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final Readahead policy;

  @GuardedBy("lock")
  private long wantedEnd;

  @GuardedBy("lock")
  private long plannedEnd;

  private volatile CompletableFuture<Void> mapFetch = CompletableFuture.completedFuture(null);

  ReadWindow(OpenInode file, IntSupplier bytesMax) {
    this.file = file;
    this.isEnabled = bytesMax.getAsInt() > 0;
    this.policy = new Readahead(bytesMax);
  }

  /** Notes a read, and returns whether the reader is sequential. */
  boolean onRead(long offset, int length) {
    lock.lock();
    try {
      Readahead.Range range = policy.onRead(offset, length);
      if (range != null) {
        wantedEnd = range.end();
      } else if (!policy.sequential()) {
        wantedEnd = 0;
        plannedEnd = 0;
      }
      return policy.sequential();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Counts a read; whether with it as much has been read as the file holds. False without
   * readahead.
   */
  boolean completes(int bytes, long size) {
    long before = readBytes.getAndAdd(bytes);
    return isEnabled && before < size && before + bytes >= size;
  }

  /** Prefetches from a read on, as far as the map is known and buffers are free. Does not wait. */
  void advance(FileParts parts, long readOffset, long readEnd, Duration patience) {
    long size = file.content().size();
    lock.lock();
    try {
      long end = Math.min(size, wantedEnd);
      if (Math.max(readEnd, plannedEnd) >= end) {
        return;
      }
      long at = Math.max(plannedEnd, Math.max(readOffset, readEnd - STEP_BYTES));
      while (at < end) {
        long next = at + Math.min(size - at, STEP_BYTES - at % STEP_BYTES);
        if (!prefetch(parts.cached(), at, next, patience)) {
          break;
        }
        at = next;
      }
      plannedEnd = Math.max(at, readEnd);
      fetchMapAhead(parts, at, at + Math.min(size - at, MAP_LEAD_BYTES));
    } finally {
      lock.unlock();
    }
  }

  /** Waits briefly for a map query that is in flight. */
  void awaitMap() {
    Waiting.upTo(mapFetch, Duration.ofMillis(MAP_WAIT_MILLIS_MAX));
  }

  private boolean prefetch(CachedBlocks cached, long from, long to, Duration patience) {
    if (!cached.canPrefetch() || !isMapped(from, to)) {
      return false;
    }
    CommittedContent.Placed placed = placed(from, to);
    Map<BlockId, BlockInfo> blocks = placed.blocksById();
    List<BlockSlice> slices = new ArrayList<>();
    List<BlockInfo> large = new ArrayList<>();
    for (Segment segment : placed.segments()) {
      BlockInfo block = segment instanceof Extent named ? blocks.get(named.block()) : null;
      if (segment instanceof Extent extent && block != null) {
        long start = Math.max(from, extent.offset());
        int length = (int) (Math.min(to, extent.end()) - start);
        slices.add(
            new BlockSlice(block, extent.blockOffset() + (int) (start - extent.offset()), length));
        if (length >= SpanPlanner.LARGE_BYTES) {
          large.add(block);
        }
      }
    }
    cached.announce(large, () -> placed(to, to + ANNOUNCED_BYTES).blocks());
    return cached.prefetch(slices, patience);
  }

  @GuardedBy("lock")
  private void fetchMapAhead(FileParts parts, long from, long to) {
    if (!mapFetch.isDone() || isMapped(from, to)) {
      return;
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    parts
        .background()
        .execute(
            () -> {
              try {
                FileReader.fetchMap(parts, file, from, to, Long.MAX_VALUE);
              } catch (FsException e) {
                LOG.debug("map of inode {} not prefetched: {}", file.inode(), e.getMessage());
              } finally {
                done.complete(null);
              }
            });
    mapFetch = done;
  }

  private boolean isMapped(long from, long to) {
    return file.content().ask(known -> known.unknownFrom(from, to)) >= to;
  }

  private CommittedContent.Placed placed(long from, long to) {
    return file.content().ask(known -> known.placed(from, to));
  }
}
