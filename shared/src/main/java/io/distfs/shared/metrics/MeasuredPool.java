package io.distfs.shared.metrics;

import io.distfs.shared.runtime.Scheduler;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** A fixed thread pool that measures its queue. Thread-safe. */
public final class MeasuredPool extends ThreadPoolExecutor {
  private final Timer waits = new Timer();
  private final LongAdder rejected = new LongAdder();

  /**
   * @param queue bounded; a task that does not fit is rejected
   */
  public MeasuredPool(int threads, BlockingQueue<Runnable> queue, ThreadFactory factory) {
    super(threads, threads, 0, TimeUnit.SECONDS, queue, factory);
  }

  @Override
  public void execute(Runnable task) {
    long queuedNanos = Scheduler.current().nanos();
    try {
      super.execute(
          () -> {
            waits.recordSince(queuedNanos);
            task.run();
          });
    } catch (RejectedExecutionException e) {
      rejected.increment();
      throw e;
    }
  }

  /** Exports the queue under that name. */
  public void export(Metrics metrics, String pool) {
    metrics.gauges(
        "io_queue_length",
        "Tasks waiting for a thread.",
        List.of("pool"),
        out -> out.add(getQueue().size(), pool));
    metrics
        .timers("io_queue_wait_seconds", "Time that tasks waited for a thread.", "pool")
        .put(waits, pool);
    metrics
        .counters("io_queue_rejected_total", "Tasks refused by a full queue.", "pool")
        .put(rejected, pool);
  }
}
