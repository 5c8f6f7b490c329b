package io.distfs.shared.runtime;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.time.Duration;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * When to repeat an idempotent request. There is always a first attempt, and the failure of the
 * last one is thrown unchanged. Immutable.
 *
 * @param errnos the failures that are retried
 * @param pause between two attempts
 * @param limit a failure after this time is final
 * @param excludesFirstAttempt whether that time counts only from the first failure
 */
public record RetryPolicy(
    Set<Errno> errnos, Duration pause, Duration limit, boolean excludesFirstAttempt) {
  /** How a request may fail merely because the leader changes. */
  public static final Set<Errno> FAILOVER = Set.of(Errno.EAGAIN, Errno.EHOSTDOWN, Errno.ETIMEDOUT);

  /** The limit for retries that a {@link Condition} bounds instead. */
  public static final Duration NO_LIMIT = Duration.ofNanos(Long.MAX_VALUE);

  private static final Duration STARTUP_PAUSE = Duration.ofMillis(500);

  /** A caller's own test, made only for a failure that the policy would retry. */
  public interface Condition {
    Condition ALWAYS = (_, _) -> true;

    /** Attempts count from 1. */
    boolean allowsRetry(FsException failure, int attempt);
  }

  /** Lets the time between two attempts pass. */
  public interface Sleeper<X extends Exception> {
    void sleep(Duration pause) throws X;
  }

  public RetryPolicy {
    errnos = Set.copyOf(errnos);
  }

  /** With a limit that includes the first attempt. */
  public RetryPolicy(Set<Errno> errnos, Duration pause, Duration limit) {
    this(errnos, pause, limit, false);
  }

  /** Waits for servers that are still starting. */
  public static RetryPolicy whileDown(Duration limit) {
    return new RetryPolicy(Set.of(Errno.EHOSTDOWN), STARTUP_PAUSE, limit);
  }

  /** For a request whose first attempt alone may take longer than the limit. */
  public RetryPolicy fromFirstFailure() {
    return new RetryPolicy(errnos, pause, limit, true);
  }

  public <T> T call(Supplier<T> request) throws InterruptedException {
    return call(request, Condition.ALWAYS);
  }

  public <T> T call(Supplier<T> request, Condition condition) throws InterruptedException {
    Scheduler scheduler = Scheduler.current();
    return call(request, condition, scheduler::nanos, scheduler::sleep);
  }

  /** With the caller's own clock and way of pausing. */
  public <T, X extends Exception> T call(
      Supplier<T> request, Condition condition, LongSupplier nanoClock, Sleeper<X> sleeper)
      throws X {
    long startNanos = nanoClock.getAsLong();
    for (int attempt = 1; ; attempt++) {
      try {
        return request.get();
      } catch (FsException e) {
        long nowNanos = nanoClock.getAsLong();
        if (attempt == 1 && excludesFirstAttempt) {
          startNanos = nowNanos;
        }
        if (!errnos.contains(e.errno())
            || nowNanos - startNanos >= limit.toNanos()
            || !condition.allowsRetry(e, attempt)) {
          throw e;
        }
      }
      sleeper.sleep(pause);
    }
  }
}
