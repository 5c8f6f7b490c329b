package io.distfs.shared.runtime;

import io.distfs.shared.libc.BootClock;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The JDK's clocks, threads and locks. Stateless. */
final class SystemScheduler implements Scheduler {
  static final SystemScheduler INSTANCE = new SystemScheduler();

  private static final ThreadFactory VIRTUAL = Thread.ofVirtual().factory();

  static {
    // Starts the thread that ends timeouts: later the system may have none to give.
    var _ = new CompletableFuture<Void>().completeOnTimeout(null, 1, TimeUnit.MILLISECONDS);
  }

  private SystemScheduler() {}

  /** Only a process that asks for its running time needs the thread that reads it. */
  private static final class Running {
    static final RunningTime TIME =
        RunningTime.start(
            System::nanoTime, INSTANCE.newTimer(ThreadKind.DAEMON, "distfs-running-time"));
  }

  @Override
  public long nanos() {
    return System.nanoTime();
  }

  @Override
  public long bootNanos() {
    return BootClock.nanos();
  }

  @Override
  public long runningNanos() {
    return Running.TIME.nanos();
  }

  @Override
  public Instant now() {
    return Instant.now();
  }

  @Override
  public long millis() {
    return System.currentTimeMillis();
  }

  @Override
  public void parkNanos(long nanos) {
    LockSupport.parkNanos(nanos);
  }

  @Override
  public void sleep(Duration time) throws InterruptedException {
    Thread.sleep(time);
  }

  @Override
  public <T extends @Nullable Object> T get(Future<T> future, long nanos)
      throws InterruptedException, ExecutionException, TimeoutException {
    return future.get(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public boolean tryLock(Lock lock, long nanos) throws InterruptedException {
    return lock.tryLock(nanos, TimeUnit.NANOSECONDS);
  }

  @Override
  public boolean tryAcquire(Semaphore semaphore, int permits, long nanos)
      throws InterruptedException {
    return semaphore.tryAcquire(permits, nanos, TimeUnit.NANOSECONDS);
  }

  @SuppressWarnings("WaitNotInLoop") // the caller loops
  @Override
  public long awaitNanos(Condition condition, long nanos) throws InterruptedException {
    return condition.awaitNanos(nanos);
  }

  @Override
  public boolean await(CountDownLatch latch, Duration limit) throws InterruptedException {
    return latch.await(limit.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public boolean join(Thread thread, Duration limit) throws InterruptedException {
    return thread.join(limit);
  }

  @Override
  public boolean awaitTermination(ExecutorService pool, Duration limit)
      throws InterruptedException {
    return pool.awaitTermination(limit.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> orTimeout(
      CompletableFuture<T> future, Duration limit) {
    return future.orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, @Nullable T value, Duration limit) {
    return future.completeOnTimeout(value, limit.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public Executor delayedExecutor(Duration delay, Executor executor) {
    return CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, executor);
  }

  @Override
  public Thread newThread(ThreadKind kind, String name, Runnable task) {
    Thread.Builder builder =
        switch (kind) {
          case PLATFORM -> Thread.ofPlatform();
          case DAEMON -> Thread.ofPlatform().daemon();
          case VIRTUAL -> Thread.ofVirtual();
        };
    return builder.name(name).unstarted(task);
  }

  @Override
  public ThreadFactory virtualThreads() {
    return VIRTUAL;
  }

  @Override
  public ScheduledExecutorService newTimer(ThreadKind kind, String name) {
    var timer = new ScheduledThreadPoolExecutor(1, task -> newThread(kind, name, task));
    int _ = timer.prestartAllCoreThreads(); // later the system may have none to give
    return timer;
  }

  @Override
  public ExecutorService newCachedPool(String prefix, int threadsMax, Duration idleMax) {
    return new ThreadPoolExecutor(
        0,
        threadsMax,
        idleMax.toNanos(),
        TimeUnit.NANOSECONDS,
        new SynchronousQueue<>(),
        threads(ThreadKind.DAEMON, prefix));
  }

  @Override
  public Executor commonPool() {
    return ForkJoinPool.commonPool();
  }

  @Override
  public ReentrantLock newLock() {
    return new ReentrantLock();
  }

  @Override
  public ReentrantLock newFairLock() {
    return new ReentrantLock(true);
  }

  @Override
  public ReentrantReadWriteLock newReadWriteLock() {
    return new ReentrantReadWriteLock();
  }

  @Override
  public RandomGenerator random() {
    return ThreadLocalRandom.current();
  }

  @Override
  public UUID randomUuid() {
    return UUID.randomUUID();
  }
}
