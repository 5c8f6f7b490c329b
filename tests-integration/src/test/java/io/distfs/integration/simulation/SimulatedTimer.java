package io.distfs.integration.simulation;

import io.distfs.shared.runtime.ThreadKind;
import java.time.Duration;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A {@link ScheduledExecutorService} with one simulated thread. */
final class SimulatedTimer extends AbstractExecutorService implements ScheduledExecutorService {
  /** Tasks that are due together share a turn, which keeps an idle cluster cheap. */
  private static final long EARLY_NANOS = 50_000;

  private final SimulatedProcess process;
  private final Thread thread;
  private final PriorityQueue<Task<?>> tasks = new PriorityQueue<>();
  private long serial;
  private boolean isShutDown;
  private boolean isIdle;

  private final class Task<V extends @Nullable Object> extends FutureTask<V>
      implements ScheduledFuture<V> {
    private final long number = ++serial;

    /** 0 for a task that runs once. */
    private final long pauseNanos;

    private long dueNanos;

    Task(Callable<V> work, long delayNanos, long pauseNanos) {
      super(work);
      this.pauseNanos = pauseNanos;
      this.dueNanos = process.nanos() + delayNanos;
    }

    @Override
    public void run() {
      if (pauseNanos == 0) {
        super.run();
      } else if (runAndReset() && !isShutDown) {
        dueNanos = process.nanos() + pauseNanos;
        tasks.add(this);
      }
    }

    @Override
    public long getDelay(TimeUnit unit) {
      return unit.convert(dueNanos - process.nanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public int compareTo(Delayed other) {
      Task<?> that = (Task<?>) other;
      return dueNanos != that.dueNanos
          ? Long.compare(dueNanos, that.dueNanos)
          : Long.compare(number, that.number);
    }
  }

  SimulatedTimer(SimulatedProcess process, String name) {
    this.process = process;
    this.thread = process.start(ThreadKind.DAEMON, name, this::run);
  }

  private void run() {
    while (!isShutDown || !tasks.isEmpty()) {
      Task<?> next = tasks.peek();
      long nanos = next == null ? Long.MAX_VALUE : next.getDelay(TimeUnit.NANOSECONDS);
      if (nanos > (next != null && next.pauseNanos > 0 ? EARLY_NANOS : 0)) {
        isIdle = true;
        process.parkNanos(nanos);
        isIdle = false;
      } else {
        tasks.remove().run();
      }
      boolean _ = Thread.interrupted(); // it was meant for a task
    }
  }

  private <V extends @Nullable Object> Task<V> add(Task<V> task) {
    if (isShutDown) {
      throw new RejectedExecutionException("the timer is shut down");
    }
    tasks.add(task);
    wake();
    return task;
  }

  private void wake() {
    if (isIdle) {
      LockSupport.unpark(thread);
    }
  }

  @Override
  public void execute(Runnable task) {
    var _ = schedule(task, 0, TimeUnit.NANOSECONDS);
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
    return schedule(Executors.callable(task), delay, unit);
  }

  @Override
  public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
    return add(new Task<>(task, unit.toNanos(delay), 0));
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(
      Runnable task, long delay, long pause, TimeUnit unit) {
    return add(new Task<>(Executors.callable(task), unit.toNanos(delay), unit.toNanos(pause)));
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(
      Runnable task, long delay, long period, TimeUnit unit) {
    throw new UnsupportedOperationException("the product uses fixed delays");
  }

  @Override
  public void shutdown() {
    isShutDown = true;
    tasks.removeIf(task -> task.pauseNanos > 0);
    wake();
  }

  @Override
  public List<Runnable> shutdownNow() {
    List<Runnable> left = List.copyOf(tasks);
    isShutDown = true;
    tasks.clear();
    thread.interrupt();
    return left;
  }

  @Override
  public boolean isShutdown() {
    return isShutDown;
  }

  @Override
  public boolean isTerminated() {
    return !thread.isAlive();
  }

  @Override
  public boolean awaitTermination(long limit, TimeUnit unit) throws InterruptedException {
    return process.join(thread, Duration.of(limit, unit.toChronoUnit()));
  }
}
