package io.distfs.mount.direct;

import io.distfs.client.journal.StateJournal;
import io.distfs.mount.point.SystemCalls;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.LibC;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open /dev/fuse: one read takes one request, one write gives one answer or notification.
 * Thread-safe; each thread brings memory of its own for errno.
 */
final class Device {
  static final String PATH = "/dev/fuse";

  private static final Logger LOG = LoggerFactory.getLogger(Device.class);

  private static final int O_RDWR = 2;
  private static final int O_CLOEXEC = 02000000;
  private static final int O_PATH = 010000000;

  private static final MethodHandle OPEN =
      LibC.variadic(
          "open",
          FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT),
          2);
  private static final FunctionDescriptor TRANSFER =
      FunctionDescriptor.of(
          ValueLayout.JAVA_LONG, ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_LONG);
  private static final MethodHandle READ = LibC.function("read", TRANSFER);
  private static final MethodHandle WRITE = LibC.function("write", TRANSFER);

  private static final MethodHandle READV = LibC.function("readv", TRANSFER);

  private static final MethodHandle POLL =
      LibC.function(
          "poll",
          FunctionDescriptor.of(
              ValueLayout.JAVA_INT,
              ValueLayout.ADDRESS,
              ValueLayout.JAVA_LONG,
              ValueLayout.JAVA_INT));
  private static final short POLLIN = 1;

  private final int descriptor;
  private final UnansweredRequests unanswered;

  Device(int descriptor) {
    this(descriptor, new UnansweredRequests(StateJournal.NONE, null));
  }

  Device(int descriptor, UnansweredRequests unanswered) {
    this.descriptor = descriptor;
    this.unanswered = unanswered;
  }

  /** What a successor is to know of the requests that were read here. */
  UnansweredRequests unanswered() {
    return unanswered;
  }

  /** Opens the device for a mount to come. */
  static Device open() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = LibC.state(arena);
      int descriptor = (int) OPEN.invokeExact(state, LibC.path(arena, PATH), O_RDWR | O_CLOEXEC);
      if (descriptor < 0) {
        Errno errno = Errno.of(LibC.errno(state));
        throw new FsException(
            errno,
            PATH + " cannot be opened: " + errno.words() + "; " + MissingRight.forDevice(errno));
      }
      return new Device(descriptor);
    } catch (Throwable e) {
      throw thrown(e);
    }
  }

  int descriptor() {
    return descriptor;
  }

  /** Waits for a request; how many bytes it has, or a negative errno. */
  int read(MemorySegment state, MemorySegment buffer) {
    try {
      long count = (long) READ.invokeExact(state, descriptor, buffer, buffer.byteSize());
      return count < 0 ? -LibC.errno(state) : (int) count;
    } catch (Throwable e) {
      throw thrown(e);
    }
  }

  /** As {@link #read}, into the two parts of a {@code struct iovec[2]}. */
  int readInTwo(MemorySegment state, MemorySegment vector) {
    try {
      long count = (long) READV.invokeExact(state, descriptor, vector, 2L);
      return count < 0 ? -LibC.errno(state) : (int) count;
    } catch (Throwable e) {
      throw thrown(e);
    }
  }

  /** Whether a read would return at once. */
  boolean hasRequest() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment entry = arena.allocateFrom(ValueLayout.JAVA_INT, descriptor, 0);
      entry.set(ValueLayout.JAVA_SHORT, Integer.BYTES, POLLIN);
      return (int) POLL.invokeExact(LibC.state(arena), entry, 1L, 0) > 0;
    } catch (Throwable e) {
      throw thrown(e);
    }
  }

  /** Gives an answer of so many bytes; 0, or the errno the kernel refused it with. */
  int write(MemorySegment state, MemorySegment answer, long bytes) {
    try {
      long count = (long) WRITE.invokeExact(state, descriptor, answer, bytes);
      return count < 0 ? LibC.errno(state) : 0;
    } catch (Throwable e) {
      throw thrown(e);
    }
  }

  /**
   * Closes it: where the filesystem is still mounted, its users get ENOTCONN from then on. Its
   * number stays taken, by a descriptor on which reads and writes fail with EBADF. Otherwise a late
   * notification or reply could land in the next file that is opened, such as a rescue file.
   */
  void close() {
    int placeholder;
    try {
      placeholder = SystemCalls.call("open", "/", O_PATH | O_CLOEXEC);
    } catch (FsException e) {
      LOG.warn("the descriptor number of {} cannot be reserved: {}", PATH, e.getMessage());
      SystemCalls.close(descriptor);
      return;
    }
    try {
      SystemCalls.call("dup3", placeholder, descriptor, O_CLOEXEC);
    } finally {
      SystemCalls.close(placeholder);
    }
  }

  /** What a call through a method handle threw: never a checked exception here. */
  static RuntimeException thrown(Throwable e) {
    if (e instanceof RuntimeException unchecked) {
      return unchecked;
    }
    if (e instanceof Error error) {
      throw error;
    }
    return new IllegalStateException(e);
  }
}
