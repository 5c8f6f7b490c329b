package io.distfs.shared.runtime;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Waits for futures, and takes their failures out of the JDK's wrappers. Whether a failure is
 * wrapped depends on how the future was composed, so no other class tests for a wrapper. Waiting
 * for a cancelled future throws CancellationException, as in the JDK. Stateless.
 */
public final class Futures {
  private Futures() {}

  /** The failure without its wrappers, if it has any. */
  public static Throwable cause(Throwable failure) {
    Throwable inner = failure.getCause();
    boolean isWrapper =
        failure instanceof CompletionException || failure instanceof ExecutionException;
    return isWrapper && inner != null ? cause(inner) : failure;
  }

  /**
   * The failure in a form that any code can throw, and from which {@link #cause} recovers it. An
   * Error stays wrapped too: it happened on another thread, and must not end this one.
   */
  public static RuntimeException unchecked(Throwable failure) {
    Throwable cause = cause(failure);
    return cause instanceof RuntimeException direct ? direct : new CompletionException(cause);
  }

  /** The failure if it is an FsException, otherwise one with this errno and message. */
  public static FsException asFsException(Throwable failure, Errno errno, String message) {
    Throwable cause = cause(failure);
    return cause instanceof FsException known ? known : new FsException(errno, message, cause);
  }

  /** Waits uninterruptibly for the value, and throws a failure as {@link #unchecked} returns it. */
  public static <T extends @Nullable Object> T join(CompletableFuture<T> future) {
    return Futures.<T, RuntimeException>join(future, Futures::unchecked);
  }

  /** Waits uninterruptibly for the value, and throws what the function makes of a failure. */
  public static <T extends @Nullable Object, X extends Exception> T join(
      CompletableFuture<T> future, Function<Throwable, X> translate) throws X {
    try {
      return future.join();
    } catch (CompletionException e) {
      throw translate.apply(cause(e));
    }
  }

  /** As {@link #join(CompletableFuture, Function)}, but interruptible. */
  public static <T extends @Nullable Object, X extends Exception> T get(
      Future<T> future, Function<Throwable, X> translate) throws X, InterruptedException {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw translate.apply(cause(e));
    }
  }

  /** As {@link #get(Future, Function)}, for a limited time of the {@link Scheduler}. */
  public static <T extends @Nullable Object, X extends Exception> T get(
      Future<T> future, long nanos, Function<Throwable, X> translate)
      throws X, InterruptedException, TimeoutException {
    try {
      return Scheduler.current().get(future, nanos);
    } catch (ExecutionException e) {
      throw translate.apply(cause(e));
    }
  }

  /**
   * Waits uninterruptibly, for a caller that continues after a failure.
   *
   * @return the failure, or null if {@link Future#resultNow} has the value
   */
  public static @Nullable Throwable awaitFailure(CompletableFuture<?> future) {
    try {
      Object _ = future.join();
      return null;
    } catch (CompletionException e) {
      return cause(e);
    }
  }
}
