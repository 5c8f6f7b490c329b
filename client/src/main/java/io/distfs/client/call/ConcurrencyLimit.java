package io.distfs.client.call;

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
    if (units.hasQueuedThreads() || !units.tryAcquire(count)) {
      BeforeWait.waiting();
      units.acquireUninterruptibly(count);
    }
    return () -> units.release(count);
  }
}
