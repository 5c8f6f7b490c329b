package io.distfs.client.block;

import io.distfs.client.clock.ClientClock;
import io.distfs.shared.id.ServerId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * How long this client's recent reads from each server took, so that it avoids a replica that is
 * far slower than another. What is known of a server expires, and the next read then probes it.
 * Thread-safe.
 */
final class ReadTimes {
  private static final int FACTOR = 10;
  private static final long SLOW_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);

  /** Reads that take longer queue for a disk or a link, so a second replica adds throughput. */
  private static final long CONGESTED_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);

  /** With a readahead of 8 MiB in flight, that is the speed of a hard disk. */
  private static final long CONGESTED_NANOS_PER_BYTE = 40;

  private static final int READS_KEPT = 4;

  /** A time is trusted for so many times its length, so probes cost a reader about 5 %. */
  private static final int VALID_FACTOR = 20;

  private static final long VALID_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
  private static final long VALID_NANOS_MAX = TimeUnit.SECONDS.toNanos(25);

  private final ClientClock clock;
  private final Map<ServerId, Recent> servers = new ConcurrentHashMap<>();

  /** Immutable. */
  private static final class Recent {
    static final Recent NONE = new Recent(new long[READS_KEPT], 0);

    final long[] nanos;
    final long endedNanos;

    /** The second longest: one late read says nothing, and fast ones may have hit a cache. */
    final long typicalNanos;

    Recent(long[] nanos, long endedNanos) {
      this.nanos = nanos;
      this.endedNanos = endedNanos;
      long[] sorted = nanos.clone();
      Arrays.sort(sorted);
      this.typicalNanos = sorted[READS_KEPT - 2];
    }

    boolean isValid(long nowNanos) {
      return nowNanos - endedNanos
          < Math.clamp(VALID_FACTOR * typicalNanos, VALID_NANOS_MIN, VALID_NANOS_MAX);
    }

    /** A probe that is fast refutes the expired times, and a slow one confirms them. */
    Recent with(long beganNanos, long nowNanos) {
      long took = nowNanos - beganNanos;
      long[] next = new long[READS_KEPT];
      next[0] = took;
      for (int i = 1; i < READS_KEPT; i++) {
        next[i] = isValid(beganNanos) ? nanos[i - 1] : Math.min(nanos[i - 1], took);
      }
      return new Recent(next, nowNanos);
    }
  }

  ReadTimes(ClientClock clock) {
    this.clock = clock;
  }

  /** To be passed to {@link #record}. */
  long begin() {
    return clock.nanos();
  }

  /** A read has returned data, or timed out. */
  void record(ServerId server, long beganNanos) {
    servers.compute(
        server,
        (_, recent) ->
            Objects.requireNonNullElse(recent, Recent.NONE).with(beganNanos, clock.nanos()));
  }

  /** Whether another usable replica is far faster than the server, or has yet to be tried. */
  boolean isSlow(ServerId server, List<ServerId> replicas, Predicate<ServerId> isUsable) {
    long own = typicalNanos(server);
    return own >= SLOW_NANOS_MIN
        && replicas.stream()
            .anyMatch(other -> typicalNanos(other) <= own / FACTOR && isUsable.test(other));
  }

  /** Whether its recent reads took too long for one of that size. */
  boolean isCongested(ServerId server, int bytes) {
    return typicalNanos(server) >= CONGESTED_NANOS_MIN + CONGESTED_NANOS_PER_BYTE * bytes;
  }

  private long typicalNanos(ServerId server) {
    Recent recent = servers.getOrDefault(server, Recent.NONE);
    return recent.isValid(clock.nanos()) ? recent.typicalNanos : 0;
  }
}
