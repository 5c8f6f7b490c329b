package io.distfs.server.assembly;

import io.distfs.shared.metrics.MeasuredPool;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;

/** Bounded pools of platform threads, for what blocks in the kernel or in native code. */
final class Pools {
  private static final long STOP_SECONDS_MAX = 10;

  private Pools() {}

  /** As {@link #bounded}, stopped with all else. */
  static ExecutorService of(
      Closing closing, Metrics metrics, String name, int threads, int queued) {
    MeasuredPool pool = bounded(name, threads, queued);
    pool.export(metrics, name.replace("distfs-", ""));
    closing.add(name + " pool", () -> stop(pool));
    return pool;
  }

  /**
   * Threads that take tasks from a bounded queue; when it is full the task is rejected. All start
   * at once: later the system may have no thread to give, and who waits for the task would wait for
   * ever.
   */
  static MeasuredPool bounded(String name, int threads, int queued) {

    MeasuredPool pool =
        new MeasuredPool(
            threads,
            new ArrayBlockingQueue<>(queued),
            Scheduler.current().threads(ThreadKind.PLATFORM, name + "-"));
    try {
      int _ = pool.prestartAllCoreThreads();
      return pool;
    } catch (OutOfMemoryError e) { // "unable to create native thread"
      pool.shutdown();
      throw e;
    }
  }

  /** Ends a pool: what is queued is still done, within some seconds. */
  static void stop(ExecutorService pool) {
    pool.shutdown();
    try {
      if (!Scheduler.current().awaitTermination(pool, Duration.ofSeconds(STOP_SECONDS_MAX))) {
        pool.shutdownNow();
      }
    } catch (InterruptedException e) {
      pool.shutdownNow();
      Thread.currentThread().interrupt();
    }
  }
}
