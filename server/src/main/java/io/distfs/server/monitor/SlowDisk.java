package io.distfs.server.monitor;

import io.distfs.shared.metrics.Timer;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Tells from a timer of fsyncs whether they have been slow for a minute. Not thread-safe. */
final class SlowDisk {
  private static final double SLOW_SECONDS = 1;
  private static final long LASTING_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Timer fsyncs;
  private long count;
  private double seconds;
  private boolean wasRunning;
  private @Nullable Long firstSlowNanos;
  private long lastSlowNanos;

  SlowDisk(Timer fsyncs) {
    this.fsyncs = fsyncs;
  }

  /** Takes a sample; those must be over a second apart. */
  boolean isSlow(long nowNanos) {
    long finished = fsyncs.count() - count;
    double spent = fsyncs.seconds() - seconds;
    boolean isSlowNow =
        finished == 0 ? wasRunning && fsyncs.isRunning() : spent / finished > SLOW_SECONDS;
    count += finished;
    seconds += spent;
    wasRunning = fsyncs.isRunning();
    if (isSlowNow) {
      lastSlowNanos = nowNanos;
      firstSlowNanos = Objects.requireNonNullElse(firstSlowNanos, nowNanos);
    } else if (finished > 0 || nowNanos - lastSlowNanos > LASTING_NANOS) {
      firstSlowNanos = null;
    }
    return firstSlowNanos != null && lastSlowNanos - firstSlowNanos >= LASTING_NANOS;
  }
}
