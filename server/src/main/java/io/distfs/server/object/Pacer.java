package io.distfs.server.object;

import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Spreads the bytes of all transfers in one direction over time. Thread-safe. */
final class Pacer {
  /** Small enough that no transfer waits long for its turn. */
  private static final int PIECE_BYTES_MAX = 16 << 10;

  /** Credit for idle time, so that a sleep which lasts too long costs no bandwidth. */
  private static final long CREDIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

  private final Scheduler scheduler = Scheduler.current();
  private final long bytesPerSecond;
  private final AtomicLong busyUntilNanos = new AtomicLong(scheduler.nanos());

  /** With 0 for no limit. */
  Pacer(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /** How many of these bytes to move at once. */
  int piece(int bytes) {
    return bytesPerSecond == 0 ? bytes : Math.min(bytes, PIECE_BYTES_MAX);
  }

  /** Accounts for a piece, and returns how long its transfer has to wait. */
  Duration charge(int bytes) {
    if (bytesPerSecond == 0) {
      return Duration.ZERO;
    }
    long now = scheduler.nanos();
    long costNanos = TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond;
    long until =
        busyUntilNanos.updateAndGet(
            last -> now + Math.max(last - now, -CREDIT_NANOS_MAX) + costNanos);
    return Duration.ofNanos(Math.max(0, until - now));
  }
}
