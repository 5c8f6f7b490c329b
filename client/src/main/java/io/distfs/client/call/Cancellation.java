package io.distfs.client.call;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Internal: whether the caller that this thread serves has been released without a result, as a
 * killed process is. Its change must not begin afterwards. Confined to each thread.
 */
public final class Cancellation {
  private static final ThreadLocal<@Nullable BooleanSupplier> CONDITION = new ThreadLocal<>();
  private static final ThreadLocal<@Nullable BooleanSupplier> SUSPICION = new ThreadLocal<>();

  private Cancellation() {}

  /** From now on this thread's call is cancelled while the condition holds. */
  public static void when(BooleanSupplier condition) {
    CONDITION.set(condition);
  }

  /** From now on this thread's caller may have been killed while the condition holds. */
  public static void suspectWhen(BooleanSupplier condition) {
    SUSPICION.set(condition);
  }

  /** ETIMEDOUT if the call is cancelled: it ends as it would at its deadline. */
  public static void check() {
    if (holds(CONDITION.get())) {
      throw new FsException(Errno.ETIMEDOUT, "the caller was killed");
    }
  }

  /** Whether the caller is or may be gone, or its thread is interrupted. */
  public static boolean isSuspected() {
    return holds(CONDITION.get())
        || holds(SUSPICION.get())
        || Thread.currentThread().isInterrupted();
  }

  private static boolean holds(@Nullable BooleanSupplier condition) {
    return condition != null && condition.getAsBoolean();
  }
}
