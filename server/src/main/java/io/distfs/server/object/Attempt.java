package io.distfs.server.object;

import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;

/**
 * One try of a request, on a virtual thread that the caller watches. Used once.
 *
 * <p>Socket timeouts bound neither writes nor name lookups, and a platform thread in socket I/O
 * ignores interrupts. Interrupting a virtual thread closes its socket.
 */
final class Attempt {
  private static final ScopedValue<Attempt> CURRENT = ScopedValue.newInstance();

  private final Scheduler scheduler = Scheduler.current();
  private final int earlierErrors;
  private volatile long progressNanos = scheduler.nanos();

  Attempt(int earlierErrors) {
    this.earlierErrors = earlierErrors;
  }

  /** The attempt that the calling thread runs. */
  static Attempt current() {
    return CURRENT.get();
  }

  /** How many attempts of the same request have failed, other than by a timeout. */
  int earlierErrors() {
    return earlierErrors;
  }

  void noteProgress() {
    progressNanos = scheduler.nanos();
  }

  /**
   * Runs the request until it ends, moves no byte for {@code stallMax}, or reaches the deadline.
   * Its failure is thrown as {@link Futures#unchecked} returns it.
   */
  <T> T run(Callable<T> request, Duration stallMax, long deadlineNanos)
      throws InterruptedException, TimeoutException {
    FutureTask<T> task =
        new FutureTask<>(() -> ScopedValue.where(CURRENT, this).call(request::call));
    scheduler.start(ThreadKind.VIRTUAL, "distfs-s3", task);
    try {
      while (true) {
        long now = scheduler.nanos();
        long leftNanos = Math.min(deadlineNanos - now, progressNanos - now + stallMax.toNanos());
        try {
          return Futures.get(task, leftNanos, Futures::unchecked);
        } catch (TimeoutException e) {
          if (leftNanos <= 0) {
            throw e;
          }
        }
      }
    } finally {
      task.cancel(true);
    }
  }
}
