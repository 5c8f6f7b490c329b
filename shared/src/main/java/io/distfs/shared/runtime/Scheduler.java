package io.distfs.shared.runtime;

import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The source of time, threads, locks and chance, so that a simulation can replace them all. The
 * timed methods are those of the JDK with the same names. Waits without a time limit need no
 * scheduler. Thread-safe.
 *
 * <p>It is found by {@link #current} instead of being passed in, because released classes such as
 * {@code Waiting} cannot gain a parameter. Pure classes still take the time as one.
 */
public interface Scheduler {
  /** The system's, which is a constant; in a simulation that of the caller's simulated process. */
  static Scheduler current() {
    return Schedulers.IS_REPLACEABLE ? Schedulers.ofCaller() : SystemScheduler.INSTANCE;
  }

  /** Monotonic nanoseconds; compare by difference only. */
  long nanos();

  /** Like {@link #nanos}, but includes the time during which the machine was suspended. */
  long bootNanos();

  /** Like {@link #nanos}, but without the time during which this process was paused. */
  long runningNanos();

  /** Wall-clock time. */
  Instant now();

  /** Wall-clock time in milliseconds since 1970. */
  long millis();

  /** As {@link LockSupport#parkNanos(long)}: it may return early. */
  void parkNanos(long nanos);

  void sleep(Duration time) throws InterruptedException;

  <T extends @Nullable Object> T get(Future<T> future, long nanos)
      throws InterruptedException, ExecutionException, TimeoutException;

  boolean tryLock(Lock lock, long nanos) throws InterruptedException;

  boolean tryAcquire(Semaphore semaphore, int permits, long nanos) throws InterruptedException;

  long awaitNanos(Condition condition, long nanos) throws InterruptedException;

  boolean await(CountDownLatch latch, Duration limit) throws InterruptedException;

  boolean join(Thread thread, Duration limit) throws InterruptedException;

  boolean awaitTermination(ExecutorService pool, Duration limit) throws InterruptedException;

  /** Returns the same future. */
  <T extends @Nullable Object> CompletableFuture<T> orTimeout(
      CompletableFuture<T> future, Duration limit);

  /** Returns the same future. */
  <T extends @Nullable Object> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, @Nullable T value, Duration limit);

  Executor delayedExecutor(Duration delay, Executor executor);

  /** An unstarted thread. */
  Thread newThread(ThreadKind kind, String name, Runnable task);

  /** Starts a thread. */
  default Thread start(ThreadKind kind, String name, Runnable task) {
    Thread thread = newThread(kind, name, task);
    thread.start();
    return thread;
  }

  /** Threads whose names are the prefix and a number, from 1. */
  default ThreadFactory threads(ThreadKind kind, String prefix) {
    AtomicInteger count = new AtomicInteger();
    return task -> newThread(kind, prefix + count.incrementAndGet(), task);
  }

  /** Virtual threads without names, which cost less to make. */
  ThreadFactory virtualThreads();

  /** Runs each task in a virtual thread of its own. */
  default ExecutorService newThreadPerTaskExecutor() {
    return Executors.newThreadPerTaskExecutor(virtualThreads());
  }

  /** One thread for tasks at given times. It is started at once. */
  ScheduledExecutorService newTimer(ThreadKind kind, String name);

  /**
   * Up to so many daemon threads, which end when they have been idle. Without an idle thread, or
   * room for another, a task is rejected.
   */
  ExecutorService newCachedPool(String prefix, int threadsMax, Duration idleMax);

  /** For short tasks that must not run on the caller's thread. */
  Executor commonPool();

  ReentrantLock newLock();

  /** A lock that its waiters get in their order. */
  ReentrantLock newFairLock();

  ReentrantReadWriteLock newReadWriteLock();

  /** For the calling thread only, and not for secrets. */
  RandomGenerator random();

  /** Unique among machines, clones of a running one included. */
  UUID randomUuid();
}
