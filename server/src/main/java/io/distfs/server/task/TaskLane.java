package io.distfs.server.task;

import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One thread for tasks, which may therefore share unguarded state. Thread-safe. */
public final class TaskLane implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TaskLane.class);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(10);

  private final TaskRunner runner;
  private final ScheduledExecutorService thread;
  private final CompletableFuture<Void> begin;

  TaskLane(TaskRunner runner, String name, CompletableFuture<Void> begin) {
    this.runner = runner;
    this.begin = begin;
    thread = Scheduler.current().newTimer(ThreadKind.PLATFORM, name);
  }

  /** Runs a round of steps now, and another one period after each has ended. */
  public void start(TaskSpec spec, Task task) {
    ScheduledTask scheduled = runner.register(spec, task, thread::isShutdown);
    var _ = begin.thenRun(() -> schedule(scheduled));
  }

  /** As {@link #start}, for work that takes one step. */
  public void repeat(TaskSpec spec, Runnable work) {
    start(
        spec,
        () -> {
          work.run();
          return Step.IDLE;
        });
  }

  /** Runs something once, as soon as the thread is free. Its failure is only logged. */
  public void soon(String name, Runnable work) {
    try {
      thread.execute(
          () -> {
            try {
              work.run();
            } catch (RuntimeException | Error e) {
              ScheduledTask.log(name, e);
            }
          });
    } catch (RejectedExecutionException _) {
      LOG.debug("task {} is not run: the server is stopping", name);
    }
  }

  private void schedule(ScheduledTask task) {
    try {
      var _ =
          thread.scheduleWithFixedDelay(
              task::round, 0, task.spec().period().toMillis(), TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException _) {
      LOG.debug("task {} is not started: the server is stopping", task.spec().name());
    }
  }

  /** Cancels the current step and waits for its end; interrupts it after some seconds. */
  @Override
  public void close() {
    thread.shutdown();
    try {
      if (!Scheduler.current().awaitTermination(thread, STOP_LIMIT)) {
        thread.shutdownNow();
      }
    } catch (InterruptedException _) {
      thread.shutdownNow();
      Thread.currentThread().interrupt();
    }
  }
}
