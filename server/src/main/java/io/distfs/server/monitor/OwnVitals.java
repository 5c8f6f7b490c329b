package io.distfs.server.monitor;

import io.distfs.shared.health.Vitals;
import io.distfs.shared.metrics.Timer;
import io.distfs.shared.runtime.Scheduler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** This server's {@link Vitals}. {@link #sample} is for one thread, the rest thread-safe. */
public final class OwnVitals {
  /** Damage is repaired by itself, so the finding must last long enough to be noticed. */
  private static final long ERRORS_KEPT_NANOS = TimeUnit.HOURS.toNanos(1);

  private final Supplier<List<Timer>> fsyncs;
  private final Map<Timer, SlowDisk> disks = new HashMap<>();
  private final LongSupplier errors;
  private final BooleanSupplier isScrubOverdue;
  private long errorsSeen;
  private long lastErrorNanos;
  private volatile long recentErrors;
  private volatile boolean isSlow;

  /**
   * @param errors disk errors since the start
   */
  public OwnVitals(
      Supplier<List<Timer>> fsyncs, LongSupplier errors, BooleanSupplier isScrubOverdue) {
    this.fsyncs = fsyncs;
    this.errors = errors;
    this.isScrubOverdue = isScrubOverdue;
  }

  /** Looks at the disks; to be called every few seconds. */
  public void sample(long nowNanos) {
    long now = errors.getAsLong();
    if (now > errorsSeen) {
      errorsSeen = now;
      lastErrorNanos = nowNanos;
    }
    recentErrors = nowNanos - lastErrorNanos < ERRORS_KEPT_NANOS ? errorsSeen : 0;
    boolean any = false;
    List<Timer> timers = fsyncs.get();
    disks.keySet().retainAll(timers);
    for (Timer timer : timers) {
      any |= disks.computeIfAbsent(timer, SlowDisk::new).isSlow(nowNanos);
    }
    isSlow = any;
  }

  /** As of the last sample, with the current time. */
  public Vitals get() {
    return new Vitals(
        Scheduler.current().millis(), recentErrors, isSlow, isScrubOverdue.getAsBoolean());
  }
}
