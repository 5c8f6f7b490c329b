package io.distfs.server;

import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Bounded waits on the caller's thread and {@link Scheduler}. Unlike Awaitility's, they work in
 * simulated time too. The first attempt is made at once.
 */
public final class Polling {
  private static final long PAUSE_NANOS_MIN = Duration.ofMillis(10).toNanos();
  private static final long PAUSE_NANOS_MAX = Duration.ofMillis(100).toNanos();

  private Polling() {}

  /** Polls until there is a value. Any exception ends the wait. */
  public static <T> T untilPresent(Duration limit, Supplier<Optional<T>> attempt) {
    return poll(limit, attempt).orElseThrow(() -> timeout(limit, null));
  }

  /** Polls until the condition holds. Any exception ends the wait. */
  public static void until(Duration limit, BooleanSupplier condition) {
    if (!holdsWithin(limit, condition)) {
      throw timeout(limit, null);
    }
  }

  /** As {@link #until}, but returns false at the limit. */
  public static boolean holdsWithin(Duration limit, BooleanSupplier condition) {
    return poll(limit, () -> Optional.of(condition.getAsBoolean()).filter(holds -> holds))
        .isPresent();
  }

  /** Polls until the assertion passes. Any other exception ends the wait. */
  public static void untilAsserted(Duration limit, Runnable assertion) {
    AtomicReference<AssertionError> last = new AtomicReference<>();
    BooleanSupplier passes =
        () -> {
          try {
            assertion.run();
            return true;
          } catch (AssertionError e) {
            last.set(e);
            return false;
          }
        };
    if (!holdsWithin(limit, passes)) {
      throw timeout(limit, last.get());
    }
  }

  /** As {@link #untilAsserted}, but also retries after an {@link FsException}. */
  public static void untilSuccessful(Duration limit, Runnable attempt) {
    untilAsserted(
        limit,
        () -> {
          try {
            attempt.run();
          } catch (FsException e) {
            throw new AssertionError(e);
          }
        });
  }

  private static <T> Optional<T> poll(Duration limit, Supplier<Optional<T>> attempt) {
    Scheduler scheduler = Scheduler.current();
    long end = scheduler.nanos() + limit.toNanos();
    for (long pause = PAUSE_NANOS_MIN; ; pause = Math.min(PAUSE_NANOS_MAX, pause + pause / 4)) {
      Optional<T> value = attempt.get();
      if (value.isPresent() || scheduler.nanos() - end >= 0) {
        return value;
      }
      try {
        scheduler.sleep(Duration.ofNanos(pause));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while polling", e);
      }
    }
  }

  private static AssertionError timeout(Duration limit, @Nullable AssertionError last) {
    return new AssertionError("still waiting after " + limit.toSeconds() + " s", last);
  }
}
