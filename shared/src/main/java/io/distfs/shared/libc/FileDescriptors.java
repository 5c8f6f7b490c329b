package io.distfs.shared.libc;

import static io.distfs.shared.libc.OpenFlags.O_CLOEXEC;
import static io.distfs.shared.libc.OpenFlags.O_RDWR;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.distfs.shared.error.Errno;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Calls on descriptors by number, which Java hides. No child inherits one that is opened here. Each
 * call throws FsException with its errno. Stateless.
 */
public final class FileDescriptors {
  public static final int POLLIN = 1;

  private static final int MFD_CLOEXEC = 1;
  private static final int F_DUPFD_CLOEXEC = 1030;
  private static final int DUPLICATE_MIN = 10;

  private FileDescriptors() {}

  /** Opens an existing file for reading and writing. */
  public static int open(Path file) {
    return LibC.OPEN.call(file, O_RDWR | O_CLOEXEC);
  }

  /** Creates an empty file in memory; its name appears only in /proc. */
  public static int createAnonymous(String name) {
    return LibC.MEMFD_CREATE.call(name, MFD_CLOEXEC);
  }

  public static void close(int descriptor) {
    LibC.CLOSE.call(descriptor);
  }

  /** A copy, numbered above the descriptors that children are given. */
  public static int duplicate(int descriptor) {
    return LibC.FCNTL.call(descriptor, F_DUPFD_CLOEXEC, DUPLICATE_MIN);
  }

  /** poll(2) of one descriptor; the events that occurred, or 0 after the limit. */
  public static int poll(int descriptor, int events, Duration limit) {
    long endNanos = System.nanoTime() + limit.toNanos();
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment entry = arena.allocateFrom(JAVA_INT, descriptor, 0);
      entry.set(JAVA_SHORT, Integer.BYTES, (short) events);
      long result;
      do {
        long leftMillis = Math.ceilDiv(endNanos - System.nanoTime(), 1_000_000);
        result = LibC.POLL.tryCall(entry, 1, Math.max(0, leftMillis));
      } while (result == -Errno.EINTR.number());
      LibC.POLL.checked(result);
      return entry.get(JAVA_SHORT, Integer.BYTES + Short.BYTES);
    }
  }
}
