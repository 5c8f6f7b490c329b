package io.distfs.client.call;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * Admits callers to a shared resource in the order of their arrival. A wait has no time limit of
 * its own, so every holder must have one. Thread-safe.
 */
public final class ConcurrencyLimit {
  private final Semaphore units;

  /** Closed once. */
  public interface Permit extends AutoCloseable {
    @Override
    void close();
  }

  public ConcurrencyLimit(int unitsMax) {
    this.units = new Semaphore(unitsMax, true);
  }

  /** Waits for so many units, which must not exceed the limit. An interrupt is kept. */
  public Permit acquire(int count) {
    if (!tryAcquire(count)) {
      BeforeWait.waiting();
      units.acquireUninterruptibly(count);
    }
    return () -> units.release(count);
  }

  /** As {@link #acquire} for a caller that must not block: a thread of the executor waits. */
  public CompletableFuture<Permit> acquire(int count, Executor waiter) {
    return tryAcquire(count)
        ? CompletableFuture.completedFuture(() -> units.release(count))
        : CompletableFuture.supplyAsync(() -> acquire(count), waiter);
  }

  private boolean tryAcquire(int count) {
    return !units.hasQueuedThreads() && units.tryAcquire(count);
  }
}
