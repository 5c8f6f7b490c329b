package io.distfs.client.uplink;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Internal: whether a caller waits for uploads, which must then not be held for a batch.
 * Thread-safe.
 */
public final class UploadDemand {
  private final AtomicInteger waiters = new AtomicInteger();
  private volatile Runnable sendHeld = () -> {};

  /** Sets what sends the held uploads. It must not block. */
  public void onDemand(Runnable send) {
    sendHeld = send;
  }

  public boolean hasWaiters() {
    return waiters.get() > 0;
  }

  /** Sends what is held now. */
  public void signal() {
    sendHeld.run();
  }

  /** Nothing is held until this wait ends. */
  public void during(Runnable wait) {
    waiters.incrementAndGet();
    try {
      signal();
      wait.run();
    } finally {
      waiters.decrementAndGet();
    }
  }
}
