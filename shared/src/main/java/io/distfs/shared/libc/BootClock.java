package io.distfs.shared.libc;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/** CLOCK_BOOTTIME: like {@link System#nanoTime}, but it also runs during suspend. Stateless. */
public final class BootClock {
  private static final int CLOCK_BOOTTIME = 7;
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  /** Linked as critical: it is served by the vDSO, and called on every cache hit. */
  @SuppressWarnings("restricted") // int clock_gettime(clockid_t, struct timespec *)
  private static final MethodHandle CLOCK_GETTIME =
      Linker.nativeLinker()
          .downcallHandle(
              Linker.nativeLinker().defaultLookup().findOrThrow("clock_gettime"),
              FunctionDescriptor.of(
                  ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.ADDRESS),
              Linker.Option.critical(true));

  private BootClock() {}

  /** Nanoseconds since the machine booted. */
  public static long nanos() {
    long[] timespec = new long[2];
    int status;
    try {
      status = (int) CLOCK_GETTIME.invokeExact(CLOCK_BOOTTIME, MemorySegment.ofArray(timespec));
    } catch (Throwable e) {
      throw LibC.unexpected(e);
    }
    if (status != 0) {
      throw new IllegalStateException("clock_gettime(CLOCK_BOOTTIME) failed");
    }
    return timespec[0] * NANOS_PER_SECOND + timespec[1];
  }
}
