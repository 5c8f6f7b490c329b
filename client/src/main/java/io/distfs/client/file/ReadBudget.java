package io.distfs.client.file;

import io.distfs.client.call.ConcurrencyLimit;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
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
  private final Executor background;
  private volatile long succeededNanos;

  ReadBudget(LongSupplier nanoClock, Executor background) {
    this.background = background;
    this.clock = nanoClock;
    this.succeededNanos = nanoClock.getAsLong();
  }

  /**
   * Begins a read in its turn. Does not block.
   *
   * @param read gets the part of the wait that counts against its deadline: the time since another
   *     read last succeeded. So overload causes no timeout, and an outage costs only one deadline.
   */
  <T> CompletableFuture<T> run(
      int bytes, Function<Duration, CompletableFuture<T>> read, Predicate<T> isSuccess) {
    long arrived = clock.getAsLong();
    CompletableFuture<ConcurrencyLimit.Permit> turn =
        limit.acquire(Math.clamp(Math.ceilDiv(bytes, UNIT_BYTES), 1, UNITS_MAX), background);
    return turn.thenCompose(_ -> read.apply(stalledSince(arrived)))
        .whenComplete(
            (result, failure) -> {
              if (failure == null && isSuccess.test(result)) {
                succeededNanos = clock.getAsLong();
              }
              var _ = turn.thenAccept(ConcurrencyLimit.Permit::close);
            });
  }

  private Duration stalledSince(long arrivedNanos) {
    long succeeded = succeededNanos;
    long now = clock.getAsLong();
    return Duration.ofNanos(Math.min(now - arrivedNanos, now - succeeded));
  }
}
