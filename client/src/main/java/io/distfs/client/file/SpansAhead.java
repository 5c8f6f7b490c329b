package io.distfs.client.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** The spans fetched ahead of sequential readers: a bounded number. Thread-safe; no I/O. */
final class SpansAhead {
  /** A read of anything else queues behind the spans in flight, and should not wait longer. */
  private static final Duration FETCH_TIME_MAX = Duration.ofSeconds(2);

  private final int spansMax;
  private final ReentrantLock lock = new ReentrantLock();

  /** In the order they were begun. */
  @GuardedBy("lock")
  private final Map<Key, SpanAhead> spans = new LinkedHashMap<>();

  @GuardedBy("lock")
  private int inFlightMax;

  private record Key(BlockId block, int index) {}

  /** A span to be fetched, and the one that had to make room for it, if any. */
  record Begun(SpanAhead span, @Nullable SpanAhead displaced) {}

  SpansAhead(int spansMax) {
    this.spansMax = spansMax;
    this.inFlightMax = spansMax;
  }

  @Nullable SpanAhead get(BlockId block, int index) {
    lock.lock();
    try {
      return spans.get(new Key(block, index));
    } finally {
      lock.unlock();
    }
  }

  /**
   * A new span, whose fetch is now the caller's; null if it is known, or if there is no room: too
   * many others are in flight. The oldest that has arrived makes room.
   */
  @Nullable Begun begin(BlockInfo block, int index) {
    Key key = new Key(block.block(), index);
    lock.lock();
    try {
      if (spans.containsKey(key) || inFlight() >= inFlightMax) {
        return null;
      }
      SpanAhead displaced = null;
      if (spans.size() >= spansMax) {
        Key oldest = oldestSettled();
        if (oldest == null) {
          return null;
        }
        displaced = spans.remove(oldest);
      }
      SpanAhead span = new SpanAhead(block, index);
      spans.put(key, span);
      return new Begun(span, displaced);
    } finally {
      lock.unlock();
    }
  }

  /** Adapts the number of spans in flight to how long one took. */
  void fetchedIn(Duration time) {
    lock.lock();
    try {
      inFlightMax =
          Math.clamp(
              time.compareTo(FETCH_TIME_MAX) > 0 ? inFlightMax / 2 : inFlightMax + 1, 1, spansMax);
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private long inFlight() {
    return spans.values().stream().filter(span -> !span.settled().isDone()).count();
  }

  /** Forgets one, if it is not displaced already. */
  void remove(SpanAhead span) {
    lock.lock();
    try {
      spans.remove(new Key(span.block().block(), span.index()), span);
    } finally {
      lock.unlock();
    }
  }

  /** Forgets all, and returns them. */
  List<SpanAhead> clear() {
    lock.lock();
    try {
      List<SpanAhead> all = List.copyOf(spans.values());
      spans.clear();
      return all;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private @Nullable Key oldestSettled() {
    for (Map.Entry<Key, SpanAhead> entry : spans.entrySet()) {
      if (entry.getValue().settled().isDone()) {
        return entry.getKey();
      }
    }
    return null;
  }
}
