package io.distfs.client.call;

import io.distfs.client.clock.ClientClock;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;

/**
 * Waits for futures on behalf of threads that must not be cut short: what has been sent cannot be
 * unsent, so an interrupt is kept for the caller and the wait goes on, always bounded.
 */
public final class Waiting {
  /** Woken so much too late, the process stood still, and with it whoever brings the answer. */
  private static final long STOOD_STILL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final ClientClock CLOCK = ClientClock.system();

  private Waiting() {}

  /**
   * The future's value. A process that stood still past the limit waits for another second: the
   * answer may be there and not read yet.
   *
   * @throws RuntimeException the failure itself, unwrapped; FsException ETIMEDOUT past the limit
   */
  public static <T> T on(CompletableFuture<T> future, Duration limit, String what) {
    if (!future.isDone()) {
      BeforeWait.waiting();
    }
    long end = CLOCK.runningNanos() + limit.toNanos();
    boolean interrupted = false;
    boolean stoodStill = false;
    try {
      while (true) {
        try {
          return Futures.get(future, Math.max(0, end - CLOCK.runningNanos()), Waiting::failure);
        } catch (InterruptedException e) {
          interrupted = true;
        } catch (TimeoutException e) {
          long now = CLOCK.runningNanos();
          if (now - end < 0) {
            continue; // the process was paused
          }
          if (stoodStill || now - end < STOOD_STILL_NANOS) {
            throw new FsException(
                Errno.ETIMEDOUT, what + ": no response within " + limit.toMillis() + " ms", e);
          }
          stoodStill = true;
          end = now + STOOD_STILL_NANOS;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Whether the future ends, in any way, within the limit as {@link #on} counts it. */
  public static boolean endsWithin(CompletableFuture<?> future, Duration limit) {
    try {
      return on(future.handle((_, _) -> true), limit, "wait");
    } catch (FsException _) { // the limit has passed: the derived future cannot fail
      return false;
    }
  }

  /** As {@link #on} for a call that times out by itself, on lack of progress. */
  public static <T> T onTransfer(CompletableFuture<T> call) {
    until(call.handle((_, _) -> null));
    return on(call, Duration.ZERO, "transfer");
  }

  /** Until the future is over; for work that is bounded itself. */
  public static void until(CompletableFuture<Void> over) {
    if (!over.isDone()) {
      BeforeWait.waiting();
    }
    Void _ = over.join();
  }

  /** Until the future is over, or the time has passed, which is no error. */
  public static void upTo(CompletableFuture<Void> over, Duration limit) {
    until(Scheduler.current().completeOnTimeout(over.copy(), null, limit));
  }

  /** Takes the lock, in turn if it is a fair one; false if it is not to be had within the limit. */
  public static boolean toLock(Lock lock, Duration limit) {
    long end = CLOCK.runningNanos() + limit.toNanos();
    boolean interrupted = false;
    try {
      while (true) {
        try {
          if (Scheduler.current().tryLock(lock, 0)) {
            return true;
          }
          BeforeWait.waiting();
          boolean isTaken = Scheduler.current().tryLock(lock, end - CLOCK.runningNanos());
          if (isTaken || CLOCK.runningNanos() - end >= 0) {
            return isTaken;
          }
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** As {@link #on}, for what can be unsent. */
  public static <T> T interruptiblyOn(CompletableFuture<T> future, Duration limit, String what)
      throws InterruptedException {
    if (!future.isDone()) {
      BeforeWait.waiting();
    }
    try {
      return Futures.get(future, limit.toNanos(), Waiting::failure);
    } catch (TimeoutException e) {
      throw new FsException(
          Errno.ETIMEDOUT, what + ": no response within " + limit.toMillis() + " ms", e);
    }
  }

  /** Lets this time pass. */
  public static void pause(Duration time) {
    CompletableFuture<Void> never = new CompletableFuture<>();
    try {
      on(Scheduler.current().completeOnTimeout(never, null, time), time.multipliedBy(4), "pause");
    } catch (FsException late) {
      // The timer came late: the time has passed all the same.
      if (late.errno() != Errno.ETIMEDOUT) {
        throw late;
      }
    }
  }

  /** The failure a future ended with, without the wrappers. */
  public static RuntimeException failure(Throwable thrown) {
    Throwable cause = Futures.cause(thrown);
    if (cause instanceof RuntimeException failure) {
      return failure;
    }
    return new FsException(Errno.EIO, "unexpected failure: " + cause, cause);
  }
}
