package io.distfs.server.monitor;

import io.distfs.shared.health.OperationTimes;
import io.distfs.shared.health.Slowness;
import io.distfs.shared.id.ServerId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the disks and servers that are far slower than the others at the same operation at the same
 * time. A cluster that is idle, or slow everywhere, has none. Pure; not thread-safe.
 */
final class SlowPeers {
  private static final int FACTOR = 10;

  /** Below this, a spinning disk among SSDs or a distant rack is not worth a warning. */
  private static final long SLOW_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);

  /** A slow round scores 1 and a normal one takes 2 off: this much is slow, until 0 is reached. */
  private static final int SCORE_MAX = 6;

  private static final long PEER_AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  /** Mounts probe a replica that they avoid at least twice in this time. */
  private static final long SCORE_AGE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  private final Map<Key, Series> series = new HashMap<>();

  private record Key(ServerId server, String disk, String operation) {}

  private static final class Series {
    long count;
    long nanos;
    long meanNanos = -1;
    long measuredNanos;
    long scoredNanos;
    int score;
    @Nullable Slowness slowness;
  }

  /**
   * Takes the totals of one round; those of {@link OperationTimes#RESPONSE} are of this round
   * alone. What is not among them is forgotten.
   */
  List<Slowness> update(Map<ServerId, List<OperationTimes>> totals, long nowNanos) {
    Set<Key> present = new HashSet<>();
    List<Key> measured = new ArrayList<>();
    totals.forEach(
        (server, all) ->
            all.forEach(
                times -> {
                  Key key = new Key(server, times.disk(), times.operation());
                  present.add(key);
                  if (measure(key, times, nowNanos)) {
                    measured.add(key);
                  }
                }));
    series.keySet().retainAll(present);
    Map<String, long[]> recent = new HashMap<>();
    measured.forEach(
        key ->
            score(
                key,
                recent.computeIfAbsent(
                    key.operation(), operation -> sortedMeans(operation, nowNanos)),
                nowNanos));
    for (Series each : series.values()) {
      if (nowNanos - each.scoredNanos > SCORE_AGE_NANOS_MAX) {
        each.score = 0;
        each.slowness = null;
      }
    }
    Set<List<Object>> named = new HashSet<>();
    return series.values().stream()
        .flatMap(each -> Stream.ofNullable(each.slowness))
        .sorted(
            Comparator.comparing(Slowness::server)
                .thenComparing(Slowness::disk)
                .thenComparing(Slowness::operation))
        .filter(
            slow ->
                named.add(
                    List.of(
                        slow.server(),
                        slow.disk(),
                        slow.operation().equals(OperationTimes.RESPONSE))))
        .toList();
  }

  /** The first totals, and those after a restart, are only a baseline. */
  private boolean measure(Key key, OperationTimes times, long nowNanos) {
    boolean isKnown = series.containsKey(key);
    Series own = series.computeIfAbsent(key, _ -> new Series());
    boolean hasGrown = isKnown && times.count() > own.count && times.nanos() >= own.nanos;
    if (hasGrown) {
      own.meanNanos = (times.nanos() - own.nanos) / (times.count() - own.count);
      own.measuredNanos = nowNanos;
    }
    if (!key.operation().equals(OperationTimes.RESPONSE)) {
      own.count = times.count();
      own.nanos = times.nanos();
    }
    return hasGrown;
  }

  private long[] sortedMeans(String operation, long nowNanos) {
    return series.entrySet().stream()
        .filter(each -> each.getKey().operation().equals(operation))
        .map(Map.Entry::getValue)
        .filter(each -> each.meanNanos >= 0 && nowNanos - each.measuredNanos <= PEER_AGE_NANOS_MAX)
        .mapToLong(each -> each.meanNanos)
        .sorted()
        .toArray();
  }

  private void score(Key key, long[] means, long nowNanos) {
    if (means.length < 2) {
      return;
    }
    Series own = Objects.requireNonNull(series.get(key));
    // The upper median of the others, if this one is above it: at most half can be slow.
    long peers = means[(means.length - 1) / 2];
    boolean isSlow = own.meanNanos >= SLOW_NANOS_MIN && own.meanNanos / FACTOR >= peers;
    own.score = Math.clamp(own.score + (isSlow ? 1 : -2), 0, SCORE_MAX);
    own.scoredNanos = nowNanos;
    if (own.score == 0) {
      own.slowness = null;
    } else if (own.score == SCORE_MAX) {
      own.slowness =
          new Slowness(
              key.server(),
              key.disk(),
              key.operation(),
              TimeUnit.NANOSECONDS.toMillis(own.meanNanos),
              TimeUnit.NANOSECONDS.toMillis(peers));
    }
  }
}
