package io.distfs.shared.runtime;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * Monotonic time less the pauses of this process (SIGSTOP, a frozen container). A pause shows as a
 * gap between two readings, whichever thread wakes first. Thread-safe.
 */
public final class RunningTime {
  /** Shorter gaps count in full: they fit into any deadline, and may only be load. */
  private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);

  private static final long BEAT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final LongSupplier monotonic;
  private final AtomicReference<Beat> last;

  private record Beat(long nanos, long pausedNanos) {}

  RunningTime(LongSupplier monotonic) {
    this.monotonic = monotonic;
    this.last = new AtomicReference<>(new Beat(monotonic.getAsLong(), 0));
  }

  /** Has the timer read it once a second, for as long as the process runs. */
  public static RunningTime start(LongSupplier monotonic, ScheduledExecutorService timer) {
    RunningTime time = new RunningTime(monotonic);
    var _ = timer.scheduleWithFixedDelay(time::nanos, BEAT_NANOS, BEAT_NANOS, TimeUnit.NANOSECONDS);
    return time;
  }

  public long nanos() {
    while (true) {
      Beat before = last.get();
      long now = monotonic.getAsLong();
      long gap = now - before.nanos;
      // One beat of a pause counts, since readings up to there may have been returned.
      long paused = before.pausedNanos + (gap < PAUSE_NANOS_MIN ? 0 : gap - BEAT_NANOS);
      if (gap < BEAT_NANOS || last.compareAndSet(before, new Beat(now, paused))) {
        return now - paused;
      }
    }
  }
}
