package io.distfs.client.call;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Internal: a call of several steps, such as a create and the query of its attributes. ETIMEDOUT
 * promises that no name or attribute has changed. So after the first change the call's requests
 * wait for the servers, and any other timeout is reported as EIO. Confined to the calling thread.
 */
public final class CompoundCall {
  private static final ScopedValue<AtomicBoolean> HAS_CHANGED = ScopedValue.newInstance();

  private static final ScopedValue<Long> REQUEST = ScopedValue.newInstance();

  private CompoundCall() {}

  /** The steps of a call without a result. */
  @FunctionalInterface
  public interface Steps<X extends Exception> {
    void run() throws X;
  }

  /** Runs the steps as one call, or as a part of the call that the thread is in. */
  public static <T, X extends Exception> T call(ScopedValue.CallableOp<T, X> steps) throws X {
    AtomicBoolean hasChanged = HAS_CHANGED.isBound() ? HAS_CHANGED.get() : new AtomicBoolean();
    try {
      return ScopedValue.where(HAS_CHANGED, hasChanged).call(steps);
    } catch (FsException e) {
      throw reported(e, hasChanged.get());
    }
  }

  /** As {@link #call} without a result. */
  public static <X extends Exception> void run(Steps<X> steps) throws X {
    boolean _ =
        call(
            () -> {
              steps.run();
              return true;
            });
  }

  /** As {@link #run(Steps)} for a request that the kernel resends if this process dies. */
  public static <X extends Exception> void run(long request, Steps<X> steps) throws X {
    run(
        () ->
            ScopedValue.where(REQUEST, request)
                .call(
                    () -> {
                      steps.run();
                      return true;
                    }));
  }

  /** The request that the thread serves, or 0. */
  public static long request() {
    return REQUEST.orElse(0L);
  }

  /** A step has changed names or attributes. Does nothing outside a call. */
  public static void noteChange() {
    if (HAS_CHANGED.isBound()) {
      HAS_CHANGED.get().set(true);
    }
  }

  /** Whether the thread is in a call that must not time out any more. */
  public static boolean hasChanged() {
    return HAS_CHANGED.isBound() && HAS_CHANGED.get().get();
  }

  /** The error for the caller, where a step converts it before it leaves the call. */
  public static FsException reported(FsException failure) {
    return reported(failure, hasChanged());
  }

  private static FsException reported(FsException failure, boolean hasChanged) {
    return hasChanged && failure.errno() == Errno.ETIMEDOUT
        ? new FsException(Errno.EIO, "applied in part: " + failure.detail(), failure)
        : failure;
  }
}
