package io.distfs.server.object;

import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One try of a request, on a virtual thread that the caller watches. Used once.
 *
 * <p>Socket timeouts bound neither writes nor name lookups, and a platform thread in socket I/O
 * ignores interrupts. Interrupting a virtual thread closes its socket.
 */
final class Attempt {
  private static final ScopedValue<Attempt> CURRENT = ScopedValue.newInstance();

  /** A transfer that is at least this fast never reaches its deadline. */
  private static final long BYTES_PER_SECOND_MIN = 8 << 10;

  private final Scheduler scheduler = Scheduler.current();
  private final int earlierErrors;
  private final int earlierStalls;
  private final long startNanos = scheduler.nanos();
  private final AtomicLong movedBytes = new AtomicLong();
  private final AtomicLong pausedNanos = new AtomicLong();
  private volatile long progressNanos = startNanos;
  private volatile Duration stallMax;

  Attempt(int earlierErrors, int earlierStalls, Duration stallMax) {
    this.earlierErrors = earlierErrors;
    this.earlierStalls = earlierStalls;
    this.stallMax = stallMax;
  }

  /** The attempt that the calling thread runs. */
  static Attempt current() {
    return CURRENT.get();
  }

  /** How many attempts of the same request have failed, other than by a timeout. */
  int earlierErrors() {
    return earlierErrors;
  }

  /** Whether an attempt of the same request has timed out. */
  boolean followsStall() {
    return earlierStalls > 0;
  }

  /** Replaces the limit for the time without progress. */
  void allowStall(Duration longer) {
    stallMax = longer;
  }

  void noteProgress(int bytes) {
    movedBytes.addAndGet(bytes);
    progressNanos = scheduler.nanos();
  }

  /** Waits for a bandwidth limit, which is neither a stall nor slowness. */
  void pause(Duration time) throws InterruptedException {
    pausedNanos.addAndGet(time.toNanos());
    progressNanos = scheduler.nanos() + time.toNanos();
    scheduler.sleep(time);
  }

  /**
   * Runs the request until it ends, stalls, or reaches the deadline, which each byte postpones. Its
   * failure is thrown as {@link Futures#unchecked} returns it.
   */
  <T> T run(Callable<T> request, long deadlineNanos) throws InterruptedException, TimeoutException {
    FutureTask<T> task =
        new FutureTask<>(() -> ScopedValue.where(CURRENT, this).call(request::call));
    scheduler.start(ThreadKind.VIRTUAL, "distfs-s3", task);
    try {
      while (true) {
        long leftNanos = leftNanos(deadlineNanos);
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

  private long leftNanos(long deadlineNanos) {
    long now = scheduler.nanos();
    long progress = progressNanos;
    long earnedNanos = TimeUnit.SECONDS.toNanos(movedBytes.get() / BYTES_PER_SECOND_MIN);
    // An upload shows no progress while the socket's buffer drains, which is slow on a slow link.
    long drainNanos = Math.min(earnedNanos, (progress - startNanos) / 2);
    return Math.min(
        deadlineNanos - now + earnedNanos + pausedNanos.get(),
        progress - now + stallMax.toNanos() + drainNanos);
  }
}
