package io.distfs.client.uplink;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Internal: whether a caller waits for uploads, which must then not wait for a full batch.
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

  /** Sends what is held, and counts as a waiter until this future ends, which is returned. */
  public CompletableFuture<Void> until(CompletableFuture<Void> awaited) {
    if (!awaited.isDone()) {
      waiters.incrementAndGet();
      var _ = awaited.whenComplete((_, _) -> waiters.decrementAndGet());
      sendHeld.run();
    }
    return awaited;
  }

  /** As {@link #until}, for the duration of a wait. */
  public <T extends @Nullable Object> T during(Supplier<T> wait) {
    waiters.incrementAndGet();
    try {
      sendHeld.run();
      return wait.get();
    } finally {
      waiters.decrementAndGet();
    }
  }
}
