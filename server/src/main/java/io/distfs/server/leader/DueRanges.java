package io.distfs.server.leader;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.rules.row.FileRange;
import io.distfs.shared.runtime.Scheduler;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;

/**
 * The parts of files that a task has to look at, each from some time on. When they become too many,
 * close neighbours merge with all that lies between them: overload costs reading, but loses
 * nothing. Thread-safe.
 */
public final class DueRanges {
  /** About 5 MiB of the heap. */
  static final int RANGES_MAX = 32_768;

  private static final Comparator<FileRange> SHORTEST_FIRST =
      Comparator.comparingLong((FileRange range) -> range.to().inode() - range.from().inode())
          .thenComparingLong(range -> range.to().offset() - range.from().offset());

  private final ReentrantLock lock = Scheduler.current().newLock();

  /** By their start; no two touch. */
  @GuardedBy("lock")
  private final NavigableMap<FileRange.Position, Due> ranges = new TreeMap<>();

  private record Due(FileRange range, long time) {
    Due merge(Due other) {
      return new Due(range.span(other.range), Math.min(time, other.time));
    }
  }

  /** Adds a range that is due at once. */
  public void add(FileRange range) {
    add(range, Long.MIN_VALUE);
  }

  /** Ranges that touch become one, with the earlier time. */
  public void add(FileRange range, long time) {
    lock.lock();
    try {
      insert(new Due(range, time));
      if (ranges.size() > RANGES_MAX) {
        coarsen();
      }
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void insert(Due added) {
    Due merged = added;
    for (var near = ranges.floorEntry(added.range.to());
        near != null && !near.getValue().range.to().isBefore(added.range.from());
        near = ranges.floorEntry(added.range.to())) {
      merged = merged.merge(near.getValue());
      ranges.remove(near.getKey());
    }
    ranges.put(merged.range.from(), merged);
  }

  /** Merges the closer half of all pairs of neighbours. */
  @GuardedBy("lock")
  private void coarsen() {
    List<Due> all = List.copyOf(ranges.values());
    List<Due> merged =
        IntStream.range(0, all.size() / 2)
            .mapToObj(pair -> all.get(2 * pair).merge(all.get(2 * pair + 1)))
            .sorted(Comparator.comparing(Due::range, SHORTEST_FIRST))
            .limit(all.size() / 4)
            .toList();
    for (Due due : merged) {
      insert(due);
    }
  }

  /** Removes the ranges that are due, and returns them in ascending order. */
  public List<FileRange> take(long now) {
    lock.lock();
    try {
      List<FileRange> taken =
          ranges.values().stream().filter(due -> due.time <= now).map(Due::range).toList();
      ranges.values().removeIf(due -> due.time <= now);
      return taken;
    } finally {
      lock.unlock();
    }
  }

  /** Removes all ranges, and returns them in ascending order. */
  public List<FileRange> takeAll() {
    return take(Long.MAX_VALUE);
  }

  /** The time until the next range is due; empty if there is none. */
  public OptionalLong delay(long now) {
    lock.lock();
    try {
      return ranges.values().stream().mapToLong(due -> Math.max(due.time, now) - now).min();
    } finally {
      lock.unlock();
    }
  }
}
