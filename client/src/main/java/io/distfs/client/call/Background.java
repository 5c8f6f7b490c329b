package io.distfs.client.call;

import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs each task in a virtual thread of its own. Thread-safe; does not block.
 *
 * <p>Virtual threads need some of the system, which may have none to give for a while. Then a task
 * begins later: callers wait for the data it writes, or for the leader it looks for, and would for
 * ever if it were dropped.
 */
public final class Background implements Executor, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Background.class);
  private static final int RETRY_MILLIS = 100;

  private final ExecutorService threads;
  private final ScheduledExecutorService retries;

  /** Ready to run tasks. */
  public Background() {
    this(Scheduler.current().virtualThreads());
  }

  Background(ThreadFactory factory) {
    this.threads = Executors.newThreadPerTaskExecutor(factory);
    this.retries = Scheduler.current().newTimer(ThreadKind.DAEMON, "distfs-client-retries");
  }

  @Override
  public void execute(Runnable task) {
    AtomicBoolean begun = new AtomicBoolean();
    begin(
        () -> {
          if (begun.compareAndSet(false, true)) {
            run(task);
          }
        });
  }

  /** The close does not wait for tasks, so one may still try to start another. */
  private void run(Runnable task) {
    try {
      task.run();
    } catch (RejectedExecutionException e) {
      if (!retries.isShutdown()) {
        throw e;
      }
      LOG.debug("background task ended: the client is closed");
    }
  }

  /** The system may have refused a thread after the task was taken: it runs all the same then. */
  private void begin(Runnable task) {
    try {
      threads.execute(task);
    } catch (OutOfMemoryError e) { // how the JVM says that the system gives it no thread
      LOG.warn("background task postponed: {}", e.getMessage());
      ScheduledFuture<?> _ =
          retries.schedule(() -> begin(task), RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /** Interrupts what runs, and does not wait for it. */
  @Override
  public void close() {
    var _ = retries.shutdownNow();
    var _ = threads.shutdownNow();
  }
}
