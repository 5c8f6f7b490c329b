package io.distfs.server.block;

import io.distfs.server.block.space.BlockLocation;
import io.distfs.shared.metrics.MeasuredPool;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The platform threads that force block files. Thread-safe. Each file queues itself at most once,
 * so the queue is bounded by the number of files.
 */
final class ForcePool implements Executor, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ForcePool.class);

  private static final long STOP_SECONDS_MAX = 5;

  private final MeasuredPool pool;

  /** Starts its threads: later the system may have none to give, and nobody else would force. */
  ForcePool(int threads) {
    pool =
        new MeasuredPool(
            threads,
            new LinkedBlockingQueue<>(BlockLocation.FILE_MAX + 1),
            Scheduler.current().threads(ThreadKind.DAEMON, "block-force-"));
    int _ = pool.prestartAllCoreThreads();
  }

  void export(Metrics metrics, String suffix) {
    pool.export(metrics, "block-fsync" + suffix);
  }

  @Override
  public void execute(Runnable work) {
    pool.execute(work);
  }

  /** Lets running forces end. */
  @Override
  public void close() {
    pool.shutdown();
    try {
      if (!Scheduler.current().awaitTermination(pool, Duration.ofSeconds(STOP_SECONDS_MAX))) {
        LOG.warn("an fsync is still running at close");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
