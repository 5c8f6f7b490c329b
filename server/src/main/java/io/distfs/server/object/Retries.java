package io.distfs.server.object;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;

/**
 * Repeats idempotent requests. Unlike the SDK's retries, these tell a stalled transfer from a slow
 * one. Thread-safe.
 */
final class Retries {
  private static final Duration CALL_TIME_MAX = Duration.ofSeconds(90);

  /** With the backoff, at most 200 + 400 + 800 ms pass before a refused connection is reported. */
  private static final int ATTEMPTS_MAX = 4;

  private static final long FIRST_BACKOFF_MILLIS_MIN = 100;

  /** A dead connection is replaced early; the second try gives a slow store longer. */
  private static final List<Duration> STALLS_MAX =
      List.of(Duration.ofSeconds(7), Duration.ofSeconds(12));

  private final Scheduler scheduler = Scheduler.current();
  private final S3Errors errors;

  Retries(S3Errors errors) {
    this.errors = errors;
  }

  /** That of a call which begins now. */
  long deadlineNanos() {
    return scheduler.nanos() + CALL_TIME_MAX.toNanos();
  }

  <T> T call(String action, Callable<T> request) {
    return call(action, deadlineNanos(), request);
  }

  <T> T call(String action, long deadlineNanos, Callable<T> request) {
    try {
      return repeat(action, deadlineNanos, request);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw errors.of(action, e);
    }
  }

  private <T> T repeat(String action, long deadlineNanos, Callable<T> request)
      throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    int stalls = 0;
    for (int index = 0; ; index++) {
      Throwable failure;
      try {
        return new Attempt(index - stalls, stalls, STALLS_MAX.get(stalls))
            .run(request, deadlineNanos);
      } catch (TimeoutException e) {
        stalls++;
        failure = e;
      } catch (RuntimeException e) {
        failure = Futures.cause(e);
      }
      if (failure instanceof Error fatal) {
        throw fatal;
      }
      FsException error = errors.of(action, failure);
      if (error.errno() != Errno.EHOSTDOWN
          || index + 1 == ATTEMPTS_MAX
          || stalls == STALLS_MAX.size()
          || scheduler.nanos() - deadlineNanos >= 0) {
        throw error;
      }
      long millis = FIRST_BACKOFF_MILLIS_MIN << index;
      scheduler.sleep(Duration.ofMillis(scheduler.random().nextLong(millis, 2 * millis)));
    }
  }
}
