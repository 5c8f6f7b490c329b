package io.distfs.server.offload;

import io.distfs.shared.fs.ObjectId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The leaks of one store in their grace period. It runs on this process's monotonic clock, so
 * neither a wrong date nor the age of an image shortens it. Pure; not thread-safe.
 */
final class LeakQuarantine {
  /** Outlasts a look at an old image, and a night in which an alert goes unseen. */
  static final Duration GRACE = Duration.ofDays(1);

  /** About 10 MiB of heap. A later scrub finds the rest again. */
  static final int OBJECTS_MAX = 65_536;

  /** Oldest first. */
  private final Map<ObjectId, Long> foundNanos = new LinkedHashMap<>();

  /** One that was found before keeps its time. */
  void add(List<ObjectId> leaks, long nowNanos) {
    for (ObjectId leak : leaks) {
      if (foundNanos.size() < OBJECTS_MAX) {
        foundNanos.putIfAbsent(leak, nowNanos);
      }
    }
  }

  /** The oldest of those whose grace period is over. */
  List<ObjectId> due(long nowNanos, int countMax) {
    return foundNanos.entrySet().stream()
        .takeWhile(found -> nowNanos - found.getValue() >= GRACE.toNanos())
        .limit(countMax)
        .map(Map.Entry::getKey)
        .toList();
  }

  void remove(List<ObjectId> leaks) {
    leaks.forEach(foundNanos::remove);
  }
}
