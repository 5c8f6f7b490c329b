package io.distfs.server.task;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.runtime.Futures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Ends the long steps of tasks early. Thread-safe. */
@FunctionalInterface
public interface Cancellation {
  /** How often a wait looks whether it is cancelled. */
  long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * Whether the server is stopping, or the calling thread runs a leader's task whose term has
   * ended.
   */
  boolean isCancelled();

  /** Waits for a result. Throws its FsException; EAGAIN for other failures, and when cancelled. */
  default <T> T await(CompletableFuture<T> future) {
    return await(
        future,
        () -> {
          if (isCancelled()) {
            throw new FsException(Errno.EAGAIN, "this server no longer leads, or is stopping");
          }
        });
  }

  /** As {@link #await(CompletableFuture)}, until the check throws. */
  static <T> T await(CompletableFuture<T> future, Runnable check) {
    while (true) {
      try {
        return Futures.get(
            future,
            CHECK_NANOS,
            cause -> Futures.asFsException(cause, Errno.EAGAIN, Reasons.of(cause)));
      } catch (TimeoutException _) {
        check.run();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new FsException(Errno.EINTR, "the server is stopping", e);
      }
    }
  }
}
