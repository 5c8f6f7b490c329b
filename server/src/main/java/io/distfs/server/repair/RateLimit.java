package io.distfs.server.repair;

import java.util.function.LongSupplier;

/**
 * A token bucket of bytes that holds one second's worth. It may be overdrawn by one block, so any
 * rate admits blocks of any size. Not thread-safe.
 */
final class RateLimit {
  private static final double NANOS_PER_SECOND = 1e9;

  private final LongSupplier bytesPerSecond;
  private final LongSupplier nanoClock;
  private double creditBytes;
  private long refilledNanos;

  /** {@code bytesPerSecond} may change at any time; 0 is no limit. */
  RateLimit(LongSupplier bytesPerSecond, LongSupplier nanoClock) {
    this.bytesPerSecond = bytesPerSecond;
    this.nanoClock = nanoClock;
    this.refilledNanos = nanoClock.getAsLong();
  }

  /** Whether another block may be moved now. */
  boolean admits() {
    long rate = bytesPerSecond.getAsLong();
    long now = nanoClock.getAsLong();
    double earned = (now - refilledNanos) / NANOS_PER_SECOND * rate;
    creditBytes = rate == 0 ? 0 : Math.min((double) rate, creditBytes + earned);
    refilledNanos = now;
    return rate == 0 || creditBytes > 0;
  }

  void spend(int bytes) {
    creditBytes -= bytes;
  }
}
