package io.distfs.integration.simulation;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.distfs.shared.runtime.RunningTime;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** One run of a program: its threads, clocks and timers, which stop and end together. */
final class SimulatedProcess implements Scheduler {
  private static final Instant EPOCH = Instant.parse("2030-01-01T12:00:00Z");

  private final Simulator simulator;
  private final String name;
  private final RandomGenerator random;
  private long wallOffsetNanos;
  private final List<Runnable> deferred = new ArrayList<>();

  /** Stands for the thread of the JDK that ends timeouts. */
  private final Executor timeouts;

  /**
   * Of the clocks against the simulator's: arbitrary, as on machines that booted at other times.
   */
  private long bootOffsetNanos;

  private long suspendedNanos;
  private State state = State.RUNNING;
  private long frozenAtNanos;
  private @Nullable RunningTime runningTime;

  private enum State {
    RUNNING,
    PAUSED,
    SUSPENDED,
    ENDED
  }

  /** An action at a time of the monotonic clock, which does not count suspends. */
  final class Timeout implements Runnable {
    private final long dueNanos;
    private @Nullable Runnable action;

    private Timeout(long nanos, Runnable action) {
      this.dueNanos = monotonic() + Math.clamp(nanos, 0, Long.MAX_VALUE / 4);
      this.action = action;
      arm();
    }

    private void arm() {
      simulator.after(dueNanos - monotonic(), this);
    }

    @Override
    public void run() {
      Runnable due = action;
      if (due == null) {
        return;
      }
      if (!isRunning()) {
        defer(this::arm);
      } else if (monotonic() - dueNanos < 0) {
        arm();
      } else {
        simulator.within(SimulatedProcess.this, due);
      }
    }

    void cancel() {
      action = null;
    }
  }

  /** A wait without a limit that an interrupt ends. */
  @FunctionalInterface
  private interface Wait {
    void run() throws InterruptedException;
  }

  SimulatedProcess(Simulator simulator, String name, Duration skew) {
    this.simulator = simulator;
    this.name = name;
    this.random = simulator.stream("process " + name);
    this.wallOffsetNanos = skew.toNanos();
    this.bootOffsetNanos = random.nextLong(1L << 50);
    this.timeouts = new EventLoop(this, "timeouts");
  }

  boolean isRunning() {
    return state == State.RUNNING;
  }

  boolean hasEnded() {
    return state == State.ENDED;
  }

  /** SIGKILL: its threads never run again, so no {@code finally} does. */
  void kill() {
    state = State.ENDED;
    deferred.clear();
  }

  /** SIGSTOP: the clocks go on. */
  void pause() {
    freeze(State.PAUSED);
  }

  /** Its machine sleeps: the monotonic clock stops too. */
  void suspend() {
    freeze(State.SUSPENDED);
  }

  private void freeze(State how) {
    if (isRunning()) {
      state = how;
      frozenAtNanos = simulator.now();
    }
  }

  void resume() {
    if (!hasEnded()) {
      suspendedNanos += state == State.SUSPENDED ? simulator.now() - frozenAtNanos : 0;
      state = State.RUNNING;
      deferred.forEach(Runnable::run);
      deferred.clear();
    }
  }

  /** Its clocks jump ahead as in a pause, which would take the simulator a tick for each 0.1 s. */
  void skip(Duration time) {
    wallOffsetNanos += time.toNanos();
    bootOffsetNanos += time.toNanos();
  }

  /** Keeps an action until the process is resumed. */
  void defer(Runnable action) {
    if (!hasEnded()) {
      deferred.add(action);
    }
  }

  /** The action must not block. */
  @CanIgnoreReturnValue
  Timeout after(long nanos, Runnable action) {
    return new Timeout(nanos, action);
  }

  private long monotonic() {
    return (state == State.SUSPENDED ? frozenAtNanos : simulator.now())
        + bootOffsetNanos
        - suspendedNanos;
  }

  /** Returns false if the time has ended the wait. */
  private boolean within(long nanos, Wait wait) throws InterruptedException {
    Thread waiter = Thread.currentThread();
    AtomicBoolean isOver = new AtomicBoolean();
    Timeout timeout =
        after(
            nanos,
            () -> {
              if (!waiter.isInterrupted()) {
                isOver.set(true);
                waiter.interrupt();
              }
            });
    try {
      wait.run();
      return true;
    } catch (InterruptedException e) {
      if (!isOver.get()) {
        throw e;
      }
      return false;
    } finally {
      timeout.cancel();
      if (isOver.get()) {
        boolean _ = Thread.interrupted();
      }
    }
  }

  @Override
  public long nanos() {
    return simulator.read() + bootOffsetNanos - suspendedNanos;
  }

  @Override
  public long bootNanos() {
    return simulator.read() + bootOffsetNanos;
  }

  @Override
  public long runningNanos() {
    if (runningTime == null) {
      runningTime = RunningTime.start(this::nanos, newTimer(ThreadKind.DAEMON, "running-time"));
    }
    return runningTime.nanos();
  }

  @Override
  public Instant now() {
    return EPOCH.plusNanos(simulator.read() + wallOffsetNanos);
  }

  @Override
  public long millis() {
    return now().toEpochMilli();
  }

  @Override
  public void parkNanos(long nanos) {
    Thread parked = Thread.currentThread();
    Timeout timeout = after(nanos, () -> LockSupport.unpark(parked));
    LockSupport.park(this);
    timeout.cancel();
  }

  @Override
  public void sleep(Duration time) throws InterruptedException {
    long end = monotonic() + time.toNanos();
    while (end - monotonic() > 0) {
      parkNanos(end - monotonic());
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
  }

  @Override
  public <T extends @Nullable Object> T get(Future<T> future, long nanos)
      throws InterruptedException, ExecutionException, TimeoutException {
    if (!future.isDone() && !within(nanos, () -> awaitEnd(future))) {
      throw new TimeoutException();
    }
    return future.get();
  }

  private static void awaitEnd(Future<?> future) throws InterruptedException {
    try {
      Object _ = future.get();
    } catch (ExecutionException _) {
      // the caller gets it again
    }
  }

  @Override
  public boolean tryLock(Lock lock, long nanos) throws InterruptedException {
    return within(nanos, lock::lockInterruptibly);
  }

  @Override
  public boolean tryAcquire(Semaphore semaphore, int permits, long nanos)
      throws InterruptedException {
    return within(nanos, () -> semaphore.acquire(permits));
  }

  @Override
  public long awaitNanos(Condition condition, long nanos) throws InterruptedException {
    long end = monotonic() + nanos;
    boolean _ = within(nanos, condition::await);
    return end - monotonic();
  }

  @Override
  public boolean await(CountDownLatch latch, Duration limit) throws InterruptedException {
    return within(limit.toNanos(), latch::await);
  }

  @Override
  public boolean join(Thread thread, Duration limit) throws InterruptedException {
    return within(limit.toNanos(), thread::join);
  }

  /** By polling, since a pool has no wait without a limit. */
  @Override
  public boolean awaitTermination(ExecutorService pool, Duration limit)
      throws InterruptedException {
    long end = monotonic() + limit.toNanos();
    while (!pool.isTerminated() && end - monotonic() > 0) {
      sleep(Duration.ofMillis(1));
    }
    return pool.isTerminated();
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> orTimeout(
      CompletableFuture<T> future, Duration limit) {
    return unlessDone(future, limit, () -> future.completeExceptionally(new TimeoutException()));
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, @Nullable T value, Duration limit) {
    return unlessDone(future, limit, () -> future.complete(value));
  }

  private <T extends @Nullable Object> CompletableFuture<T> unlessDone(
      CompletableFuture<T> future, Duration limit, Runnable end) {
    Timeout timeout = after(limit.toNanos(), () -> timeouts.execute(end));
    var _ = future.whenComplete((_, _) -> timeout.cancel());
    return future;
  }

  @Override
  public Executor delayedExecutor(Duration delay, Executor executor) {
    return task -> after(delay.toNanos(), () -> timeouts.execute(() -> submit(executor, task)));
  }

  private static void submit(Executor executor, Runnable task) {
    try {
      executor.execute(task);
    } catch (RejectedExecutionException _) {
      // as in the JDK: the executor was shut down during the delay
    }
  }

  @Override
  public Thread newThread(ThreadKind kind, String threadName, Runnable task) {
    return simulator.newThread(this, threadName, task);
  }

  @Override
  public ThreadFactory virtualThreads() {
    return task -> simulator.newThread(this, "virtual", task);
  }

  @Override
  public ScheduledExecutorService newTimer(ThreadKind kind, String threadName) {
    return new SimulatedTimer(this, threadName);
  }

  @Override
  public ExecutorService newCachedPool(String prefix, int threadsMax, Duration idleMax) {
    return newThreadPerTaskExecutor();
  }

  @Override
  public Executor commonPool() {
    return task -> start(ThreadKind.VIRTUAL, "common", task);
  }

  @Override
  public ReentrantLock newLock() {
    return new YieldingLock(false);
  }

  @Override
  public ReentrantLock newFairLock() {
    return new YieldingLock(true);
  }

  @Override
  public ReentrantReadWriteLock newReadWriteLock() {
    return new ReentrantReadWriteLock();
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  @Override
  public UUID randomUuid() {
    return new UUID(random.nextLong(), random.nextLong());
  }

  Simulator simulator() {
    return simulator;
  }

  @Override
  public String toString() {
    return name;
  }
}
