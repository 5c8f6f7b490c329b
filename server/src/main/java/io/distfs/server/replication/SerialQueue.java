package io.distfs.server.replication;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks one after the other, in order, on a shared pool; takes at most one place of the pool
 * at a time. Thread-safe. Bounded by what its user puts in.
 */
final class SerialQueue {
  private static final Logger LOG = LoggerFactory.getLogger(SerialQueue.class);

  private final Executor pool;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

  @GuardedBy("lock")
  private boolean running;

  SerialQueue(Executor pool) {
    this.pool = pool;
  }

  /**
   * Queues a task, or runs it here where the pool is closing.
   *
   * @return false if it was not taken, because too much waits already
   */
  boolean execute(Runnable task) {
    lock.lock();
    try {
      tasks.add(task);
      if (running) {
        return true;
      }
      running = true;
    } finally {
      lock.unlock();
    }
    try {
      pool.execute(this::drain);
      return true;
    } catch (RejectedExecutionException e) {
      if (pool instanceof ExecutorService service && service.isShutdown()) {
        drain();
        return true;
      }
      withdraw(task);
      return false;
    }
  }

  private void withdraw(Runnable task) {
    lock.lock();
    try {
      running = false; // the next task asks the pool again, for what came meanwhile too
      boolean _ = tasks.remove(task);
    } finally {
      lock.unlock();
    }
  }

  private void drain() {
    for (Runnable task = next(); task != null; task = next()) {
      try {
        task.run();
      } catch (RuntimeException | Error e) { // the top of the task: those behind it must run
        LOG.error("a queued task failed unexpectedly", e);
      }
    }
  }

  private @Nullable Runnable next() {
    lock.lock();
    try {
      Runnable task = tasks.poll();
      running = task != null;
      return task;
    } finally {
      lock.unlock();
    }
  }
}
