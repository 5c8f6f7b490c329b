package io.distfs.client.call;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Internal: the terms on which the kernel waits for a sync of the whole mount. Its caller may have
 * nothing to do with this filesystem, as with sync(2), so even a hard mount holds it only for so
 * long. Confined to the calling thread.
 *
 * @param limit how long it waits without progress; the changes then stay queued
 * @param errorReachesCaller false if an error may be discarded, so that a loss stays unreported
 */
public record HeldSync(Duration limit, BooleanSupplier errorReachesCaller) {
  private static final ScopedValue<HeldSync> CURRENT = ScopedValue.newInstance();

  /** Runs the sync on these terms. */
  public void run(Runnable sync) {
    ScopedValue.where(CURRENT, this).run(sync);
  }

  /** A timeout, shortened to the limit if the thread is in such a sync. */
  public static Duration limited(Duration timeout) {
    return CURRENT.isBound() && CURRENT.get().limit.compareTo(timeout) < 0
        ? CURRENT.get().limit
        : timeout;
  }

  /** Whether the thread's caller gets the error that it throws. */
  public static boolean reportsErrors() {
    return !CURRENT.isBound() || CURRENT.get().errorReachesCaller.getAsBoolean();
  }
}
