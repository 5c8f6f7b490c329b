package io.distfs.shared.metrics;

import io.distfs.shared.runtime.Scheduler;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/** A histogram of durations. Thread-safe; recording neither locks nor allocates. */
public final class Timer {
  /** Upper bounds of the buckets, 25 µs to 30 s; one more bucket takes the rest. */
  private static final long[] BOUNDS_NANOS = {
    25_000,
    100_000,
    250_000,
    1_000_000,
    2_500_000,
    10_000_000,
    25_000_000,
    100_000_000,
    250_000_000,
    1_000_000_000,
    5_000_000_000L,
    30_000_000_000L
  };

  private static final double NANOS_PER_SECOND = 1e9;

  private final AtomicLongArray buckets = new AtomicLongArray(BOUNDS_NANOS.length + 1);
  private final AtomicInteger running = new AtomicInteger();
  private final LongAdder sumNanos = new LongAdder();

  /** Counts one duration. */
  public void record(long nanos) {
    int bucket = 0;
    while (bucket < BOUNDS_NANOS.length && nanos > BOUNDS_NANOS[bucket]) {
      bucket++;
    }
    buckets.incrementAndGet(bucket);
    sumNanos.add(nanos);
  }

  /** Counts the time since a reading of {@link System#nanoTime}. */
  public void recordSince(long beganNanos) {
    record(Scheduler.current().nanos() - beganNanos);
  }

  /** Begins an operation that may hang; pass the result to {@link #end}. */
  public long begin() {
    running.incrementAndGet();
    return Scheduler.current().nanos();
  }

  /** Ends and records what {@link #begin} began. */
  public void end(long beganNanos) {
    recordSince(beganNanos);
    running.decrementAndGet();
  }

  /** Whether an operation has begun and not ended. */
  public boolean isRunning() {
    return running.get() > 0;
  }

  /** How many durations were recorded. */
  public long count() {
    return Arrays.stream(counts()).sum();
  }

  /** Their sum. */
  public double seconds() {
    return sumNanos.sum() / NANOS_PER_SECOND;
  }

  /** Their sum, exactly. */
  public long nanos() {
    return sumNanos.sum();
  }

  long[] counts() {
    return IntStream.range(0, buckets.length()).mapToLong(buckets::get).toArray();
  }

  static double[] boundsSeconds() {
    return IntStream.rangeClosed(0, BOUNDS_NANOS.length)
        .mapToDouble(
            i ->
                i < BOUNDS_NANOS.length
                    ? BOUNDS_NANOS[i] / NANOS_PER_SECOND
                    : Double.POSITIVE_INFINITY)
        .toArray();
  }
}
