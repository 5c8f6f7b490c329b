package io.distfs.shared.metrics;

import io.distfs.shared.runtime.Scheduler;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A fixed thread pool that measures its queue. Thread-safe. */
public final class MeasuredPool extends ThreadPoolExecutor {
  private final QueueMetrics queueMetrics = new QueueMetrics();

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
            queueMetrics.started(queuedNanos);
            task.run();
          });
    } catch (RejectedExecutionException e) {
      queueMetrics.rejected();
      throw e;
    }
  }

  /** Exports the queue under that name. */
  public void export(Metrics metrics, String pool) {
    queueMetrics.export(metrics, pool, () -> getQueue().size());
  }
}
