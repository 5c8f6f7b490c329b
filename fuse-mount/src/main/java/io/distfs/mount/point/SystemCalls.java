package io.distfs.mount.point;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.LibC;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntSupplier;

/** Calls C library functions that a mount needs only once or twice: each call links anew. */
public final class SystemCalls {
  private static final int O_RDWR = 2;
  private static final int F_DUPFD_CLOEXEC = 1030;
  private static final int DUPLICATE_MIN = 10;
  private static final int O_CLOEXEC = 02000000;

  private SystemCalls() {}

  /**
   * Calls a function that takes integers and pointers and returns an int.
   *
   * @param arguments numbers, memory segments, or anything else as a C string
   * @throws FsException with the errno if the result is negative
   */
  public static int call(String function, Object... arguments) {
    MemoryLayout[] layouts = new MemoryLayout[arguments.length];
    Arrays.fill(layouts, JAVA_LONG);
    // On Linux the variadic convention, which open and ioctl need, suits the other functions too.
    MethodHandle handle = LibC.variadic(function, FunctionDescriptor.of(JAVA_INT, layouts), 0);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = LibC.state(arena);
      List<Object> words = new ArrayList<>(List.of(state));
      for (Object argument : arguments) {
        words.add(
            switch (argument) {
              case Number number -> number.longValue();
              case MemorySegment memory -> memory.address();
              default -> LibC.path(arena, argument.toString()).address();
            });
      }
      int result = (int) handle.invokeWithArguments(words);
      if (result < 0) {
        Errno errno = Errno.of(LibC.errno(state));
        throw new FsException(errno, function + ": " + errno.words());
      }
      return result;
    } catch (Throwable e) {
      throw LibC.unexpected(e);
    }
  }

  /** Opens an existing file for reading and writing, and returns its descriptor. */
  static int open(Path file) {
    return call("open", file, O_RDWR | O_CLOEXEC);
  }

  public static void close(int descriptor) {
    int _ = call("close", descriptor);
  }

  /** A copy that no child inherits, numbered above those that children are given. */
  public static int duplicate(int descriptor) {
    return call("fcntl", descriptor, F_DUPFD_CLOEXEC, DUPLICATE_MIN);
  }

  /** poll(2) of one descriptor; the events that occurred, or 0 after the limit. */
  public static int poll(int descriptor, int events, Duration limit) {
    Deadline deadline = Deadline.in(ClientClock.system(), limit);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment entry = arena.allocateFrom(JAVA_INT, descriptor, 0);
      entry.set(ValueLayout.JAVA_SHORT, Integer.BYTES, (short) events);
      int _ =
          restarting(
              () ->
                  call(
                      "poll",
                      entry,
                      1,
                      Math.max(0, Math.ceilDiv(deadline.leftNanos(), 1_000_000))));
      return entry.get(ValueLayout.JAVA_SHORT, Integer.BYTES + Short.BYTES);
    }
  }

  /** Repeats a call after EINTR. */
  static int restarting(IntSupplier call) {
    while (true) {
      try {
        return call.getAsInt();
      } catch (FsException e) {
        if (e.errno() != Errno.EINTR) {
          throw e;
        }
      }
    }
  }
}
