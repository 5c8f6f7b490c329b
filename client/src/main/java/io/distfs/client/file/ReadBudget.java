package io.distfs.client.file;

import io.distfs.client.call.ConcurrencyLimit;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Bounds the block reads that callers have in flight to 256 and 64 MiB. Those of thousands of
 * callers would exhaust the network buffers, and time out behind each other. Thread-safe.
 */
final class ReadBudget {
  private static final int UNITS_MAX = 256;
  private static final int UNIT_BYTES = 256 << 10;

  private final ConcurrencyLimit limit = new ConcurrencyLimit(UNITS_MAX);
  private final LongSupplier clock;
  private volatile long succeededNanos;

  ReadBudget(LongSupplier nanoClock) {
    this.clock = nanoClock;
    this.succeededNanos = nanoClock.getAsLong();
  }

  /**
   * Runs a read in its turn.
   *
   * @param read gets the part of the wait that counts against its deadline: the time since another
   *     read last succeeded. So overload causes no timeout, and an outage costs only one deadline.
   */
  <T> T run(int bytes, Function<Duration, T> read, Predicate<T> isSuccess) {
    long arrived = clock.getAsLong();
    try (var _ = limit.acquire(Math.clamp(Math.ceilDiv(bytes, UNIT_BYTES), 1, UNITS_MAX))) {
      long succeeded = succeededNanos;
      long now = clock.getAsLong();
      T result = read.apply(Duration.ofNanos(Math.min(now - arrived, now - succeeded)));
      if (isSuccess.test(result)) {
        succeededNanos = clock.getAsLong();
      }
      return result;
    }
  }
}
