package io.distfs.client.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.block.BlockSlice;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** The spans fetched ahead of sequential readers: a bounded number. Thread-safe; no I/O. */
final class SpansAhead {
  /** A read of anything else queues behind the spans in flight, and should not wait longer. */
  private static final Duration FETCH_TIME_MAX = Duration.ofSeconds(2);

  /** Small ranges do not fit the block cache, so they make room only once they seem abandoned. */
  static final Duration ABANDONED_TIME = Duration.ofSeconds(2);

  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final PrefetchLimit limit;

  /** A copy of the limit, which each read asks for. */
  private volatile int spansMax;

  /** In the order they were begun. */
  @GuardedBy("lock")
  private final List<SpanAhead> spans = new ArrayList<>();

  @GuardedBy("lock")
  private final Map<BlockId, List<SpanAhead.Part>> byBlock = new HashMap<>();

  @GuardedBy("lock")
  private int inFlightMax;

  /** A span to be fetched, and the one that had to make room for it, if any. */
  record Begun(SpanAhead span, @Nullable SpanAhead displaced) {}

  SpansAhead(PrefetchLimit limit) {
    this.limit = limit;
    this.spansMax = limit.spans();
    this.inFlightMax = spansMax;
  }

  int spansMax() {
    return spansMax;
  }

  /** The part that has a byte of a block or is fetching it, or null. */
  SpanAhead.@Nullable Part find(BlockId block, int offset) {
    lock.lock();
    try {
      for (SpanAhead.Part part : byBlock.getOrDefault(block, List.of())) {
        if (part.has(offset)) {
          return part;
        }
      }
      return null;
    } finally {
      lock.unlock();
    }
  }

  /** Whether another span may be begun. */
  boolean hasRoom(long nowNanos) {
    lock.lock();
    try {
      return inFlight() < inFlightMax
          && (spans.size() < spansMax || displaceable(nowNanos) != null);
    } finally {
      lock.unlock();
    }
  }

  /**
   * A new span, which the caller must fetch; null if there is no room for it, or if another reader
   * has just begun the same.
   */
  @Nullable Begun begin(List<SpanPlanner.Range> ranges, long nowNanos) {
    lock.lock();
    try {
      BlockSlice first = ranges.getFirst().slice();
      SpanAhead.Part present = find(first.block().block(), first.offset());
      if (!hasRoom(nowNanos) || (present != null && present.slice().equals(first))) {
        return null;
      }
      SpanAhead displaced = spans.size() < spansMax ? null : displaceable(nowNanos);
      if (displaced != null) {
        remove(displaced);
      }
      SpanAhead span = new SpanAhead(ranges);
      spans.add(span);
      for (SpanAhead.Part part : span.parts()) {
        byBlock.computeIfAbsent(part.slice().block().block(), _ -> new ArrayList<>()).add(part);
      }
      return new Begun(span, displaced);
    } finally {
      lock.unlock();
    }
  }

  /** Adapts the number of spans, and of those in flight, to how long one took. */
  void fetched(long bytes, Duration time, long nowNanos) {
    lock.lock();
    try {
      limit.fetched(bytes, nowNanos - time.toNanos(), nowNanos);
      spansMax = limit.spans();
      inFlightMax =
          Math.clamp(
              time.compareTo(FETCH_TIME_MAX) > 0 ? inFlightMax / 2 : inFlightMax + 1, 1, spansMax);
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private int inFlight() {
    int count = 0;
    for (SpanAhead span : spans) {
      count += span.settled().isDone() ? 0 : 1;
    }
    return count;
  }

  /** Forgets one, if it is not displaced already. */
  void remove(SpanAhead span) {
    lock.lock();
    try {
      if (spans.remove(span)) {
        for (SpanAhead.Part part : span.parts()) {
          byBlock.computeIfPresent(
              part.slice().block().block(),
              (_, parts) -> parts.remove(part) && parts.isEmpty() ? null : parts);
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /** Forgets all, and returns them. */
  List<SpanAhead> clear() {
    lock.lock();
    try {
      List<SpanAhead> all = List.copyOf(spans);
      byBlock.clear();
      spans.clear();
      return all;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private @Nullable SpanAhead displaceable(long nowNanos) {
    for (SpanAhead span : spans) {
      if (span.settled().isDone()
          && (span.isCacheable() || nowNanos - span.settledNanos() >= ABANDONED_TIME.toNanos())) {
        return span;
      }
    }
    return null;
  }
}
