package io.distfs.server.dashboard;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A value that is loaded once per lifetime, however many callers want it. A failure is kept for a
 * second. Thread-safe.
 */
final class Cached<T> implements Supplier<T> {

  private static final Duration RETRY = Duration.ofSeconds(1);

  private final ReentrantLock lock = Scheduler.current().newLock();
  private final Supplier<T> loader;
  private final Duration lifetime;
  private final LongSupplier nanoClock;

  @GuardedBy("lock")
  private @Nullable CompletableFuture<T> value;

  @GuardedBy("lock")
  private long startedNanos;

  Cached(Supplier<T> loader, Duration lifetime, LongSupplier nanoClock) {
    this.lifetime = lifetime;
    this.loader = loader;
    this.nanoClock = nanoClock;
  }

  /** Starts a load unless one is running or fresh. */
  CompletableFuture<T> load() {
    lock.lock();
    try {
      long now = nanoClock.getAsLong();
      Duration fresh = value != null && value.isCompletedExceptionally() ? RETRY : lifetime;
      if (value == null || (value.isDone() && now - startedNanos >= fresh.toNanos())) {
        startedNanos = now;
        value =
            CompletableFuture.supplyAsync(
                loader, task -> Scheduler.current().virtualThreads().newThread(task).start());
      }
      return value;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public T get() {
    return Futures.join(load());
  }
}
