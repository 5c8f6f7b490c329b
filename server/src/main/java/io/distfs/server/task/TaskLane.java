package io.distfs.server.task;

import io.distfs.server.store.BackgroundReads;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One thread for tasks, which may therefore share unguarded state. Thread-safe. */
public final class TaskLane implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TaskLane.class);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(10);

  /** Dormant tasks still run this often, together, for work that no log entry announces. */
  private static final Duration DORMANT_PERIOD = Duration.ofSeconds(2);

  private final TaskRunner runner;
  private final ScheduledExecutorService thread;
  private final CompletableFuture<Void> begin;

  // Confined to the thread.
  private final Map<ScheduledTask, Future<?>> active = new HashMap<>();
  private final List<ScheduledTask> dormant = new ArrayList<>();
  private boolean hasDormantRounds;

  TaskLane(TaskRunner runner, String name, CompletableFuture<Void> begin) {
    this.runner = runner;
    this.begin = begin;
    thread = Scheduler.current().newTimer(ThreadKind.PLATFORM, name);
  }

  /** Runs a round of steps now, and another one period after each has ended. */
  public void start(TaskSpec spec, Task task) {
    ScheduledTask scheduled = runner.register(spec, task, thread::isShutdown);
    var _ = begin.thenRun(() -> soon(spec.name(), () -> activate(scheduled)));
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

  /**
   * Runs something once, as soon as the thread is free. Its failure is only logged, and its reads
   * count for the task of that name.
   */
  public void soon(String name, Runnable work) {
    try {
      thread.execute(
          () -> {
            BackgroundReads reads = runner.reads(name);
            reads.begin();
            try {
              work.run();
            } catch (RuntimeException | Error e) {
              ScheduledTask.log(name, e);
            } finally {
              reads.end();
            }
          });
    } catch (RejectedExecutionException _) {
      LOG.debug("task {} is not run: the server is stopping", name);
    }
  }

  void wake() {
    soon("wake", this::activateAwake);
  }

  private void activate(ScheduledTask task) {
    active.put(task, every(Duration.ZERO, task.spec().period(), () -> activeRound(task)));
  }

  private void activeRound(ScheduledTask task) {
    task.round();
    if (task.spec().period().compareTo(DORMANT_PERIOD) < 0 && task.isDormant()) {
      Objects.requireNonNull(active.remove(task)).cancel(false);
      dormant.add(task);
      if (!hasDormantRounds) {
        hasDormantRounds = true;
        var _ = every(DORMANT_PERIOD, DORMANT_PERIOD, this::dormantRound);
      }
    }
  }

  private void dormantRound() {
    dormant.forEach(ScheduledTask::round);
    activateAwake();
  }

  private void activateAwake() {
    List<ScheduledTask> awake = dormant.stream().filter(task -> !task.isDormant()).toList();
    dormant.removeAll(awake);
    awake.forEach(this::activate);
  }

  private Future<?> every(Duration delay, Duration period, Runnable work) {
    try {
      return thread.scheduleWithFixedDelay(
          work, delay.toMillis(), period.toMillis(), TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("a task is not scheduled: the server is stopping");
      return CompletableFuture.failedFuture(e);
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
