package io.distfs.client.file;

import io.distfs.client.block.BlockRange;
import io.distfs.client.block.BlockSlice;
import io.distfs.client.cache.BlockCache;
import io.distfs.shared.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Ranges of blocks that are fetched together, from the request until they are read. Thread-safe.
 * Their bytes stay in the buffers that they arrived in.
 */
final class SpanAhead {
  private final List<Part> parts = new ArrayList<>();
  private final CompletableFuture<Void> settled = new CompletableFuture<>();
  private final ReentrantLock lock = Scheduler.current().newLock();
  private final AtomicInteger partsLeft = new AtomicInteger();
  private volatile long settledNanos;

  SpanAhead(List<SpanPlanner.Range> ranges) {
    ranges.forEach(range -> parts.add(new Part(range)));
  }

  List<Part> parts() {
    return parts;
  }

  /** Completes when the fetch has ended, successfully or not. */
  CompletableFuture<Void> settled() {
    return settled;
  }

  long settledNanos() {
    return settledNanos;
  }

  /** Ends the fetch. Takes over the ranges, one per part; a null or missing one has failed. */
  void settle(List<@Nullable BlockRange> fetched, long nowNanos) {
    for (int i = 0; i < fetched.size(); i++) {
      BlockRange range = fetched.get(i);
      if (range != null) {
        parts.get(i).arrived(range);
      }
    }
    settledNanos = nowNanos;
    settled.complete(null);
  }

  /** Whether it is worth its space in the block cache, where each range takes whole pages. */
  boolean isCacheable() {
    return parts.size() <= 2 * CachedBlocks.SPAN_BYTES / BlockCache.PAGE_BYTES;
  }

  /** Whether it is settled and holds no bytes. */
  boolean isEmpty() {
    return settled.isDone() && partsLeft.get() == 0;
  }

  /** One range of the span. */
  final class Part {
    private final BlockSlice slice;
    private final AtomicInteger liveBytes;
    private final AtomicInteger readBytes = new AtomicInteger();

    /** Changed and copied from under the span's lock. */
    private volatile @Nullable BlockRange range;

    private Part(SpanPlanner.Range planned) {
      this.slice = planned.slice();
      this.liveBytes = new AtomicInteger(planned.liveBytes());
    }

    SpanAhead span() {
      return SpanAhead.this;
    }

    BlockSlice slice() {
      return slice;
    }

    /** Whether the byte at this offset of the block is here or in flight. */
    boolean has(int offset) {
      return offset >= slice.offset()
          && offset < slice.end()
          && (!settled.isDone() || range != null);
    }

    /** A later window needs so many of its bytes as well. */
    void claim(int bytes) {
      int _ =
          liveBytes.updateAndGet(live -> Math.max(live, Math.min(slice.length(), live + bytes)));
    }

    /** Whether readers have taken as many bytes as were planned. */
    boolean isConsumed() {
      return readBytes.get() >= liveBytes.get();
    }

    /** Whether it has decoded frames with bytes that other parts of the file may need. */
    boolean hasSpareFrames() {
      return slice.block().encoding().isCompressed() && readBytes.get() < slice.length();
    }

    private void arrived(BlockRange fetched) {
      partsLeft.incrementAndGet();
      range = fetched;
    }

    /** Copies from an offset of the block on, and returns the count: 0 if the bytes are gone. */
    int copy(int at, ByteBuffer destination) {
      lock.lock();
      try {
        BlockRange here = range;
        int bytes = here == null ? 0 : here.copy(at, destination);
        readBytes.addAndGet(bytes);
        return bytes;
      } finally {
        lock.unlock();
      }
    }

    /** Gives up its bytes; the caller closes them. */
    @Nullable BlockRange take() {
      lock.lock();
      try {
        BlockRange here = range;
        range = null;
        if (here != null) {
          partsLeft.decrementAndGet();
        }
        return here;
      } finally {
        lock.unlock();
      }
    }
  }
}
