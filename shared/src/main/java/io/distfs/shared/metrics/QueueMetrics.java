package io.distfs.shared.metrics;

import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;

/** Measures a queue of tasks that wait for threads. Thread-safe. */
public final class QueueMetrics {
  private final Timer waits = new Timer();
  private final LongAdder rejected = new LongAdder();

  /** A task that was queued at that time has got a thread. */
  public void started(long queuedNanos) {
    waits.recordSince(queuedNanos);
  }

  /** A task has found the queue full. */
  public void rejected() {
    rejected.increment();
  }

  /** Exports the queue under that name. */
  public void export(Metrics metrics, String pool, IntSupplier length) {
    metrics.gauges(
        "io_queue_length",
        "Tasks waiting for a thread.",
        List.of("pool"),
        out -> out.add(length.getAsInt(), pool));
    metrics
        .timers("io_queue_wait_seconds", "Time that tasks waited for a thread.", "pool")
        .put(waits, pool);
    metrics
        .counters("io_queue_rejected_total", "Tasks refused by a full queue.", "pool")
        .put(rejected, pool);
  }
}
