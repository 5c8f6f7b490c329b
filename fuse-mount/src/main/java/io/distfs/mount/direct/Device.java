package io.distfs.mount.direct;

import static io.distfs.shared.libc.OpenFlags.O_CLOEXEC;
import static io.distfs.shared.libc.OpenFlags.O_PATH;

import io.distfs.client.journal.StateJournal;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.FileDescriptors;
import io.distfs.shared.libc.LibC;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open /dev/fuse: one read takes one request, one write gives one answer or notification.
 * Thread-safe.
 */
final class Device {
  static final String PATH = "/dev/fuse";

  private static final Logger LOG = LoggerFactory.getLogger(Device.class);

  private final int descriptor;
  private final UnansweredRequests unanswered;

  Device(int descriptor) {
    this(descriptor, new UnansweredRequests(StateJournal.NONE, null, null));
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
    try {
      return new Device(FileDescriptors.open(Path.of(PATH)));
    } catch (FsException e) {
      Errno errno = e.errno();
      throw new FsException(
          errno,
          PATH + " cannot be opened: " + errno.words() + "; " + MissingRight.forDevice(errno),
          e);
    }
  }

  int descriptor() {
    return descriptor;
  }

  /** Waits for a request; how many bytes it has, or a negative errno. */
  int read(MemorySegment buffer) {
    return (int) LibC.READ.tryCall(descriptor, buffer, buffer.byteSize());
  }

  /** As {@link #read}, into the two parts of a {@code struct iovec[2]}. */
  int readInTwo(MemorySegment vector) {
    return (int) LibC.READV.tryCall(descriptor, vector, 2);
  }

  /** Whether a read would return at once. */
  boolean hasRequest() {
    return FileDescriptors.poll(descriptor, FileDescriptors.POLLIN, Duration.ZERO) != 0;
  }

  /** Gives an answer of so many bytes; 0, or the errno the kernel refused it with. */
  int write(MemorySegment answer, long bytes) {
    long count = LibC.WRITE.tryCall(descriptor, answer, bytes);
    return count < 0 ? (int) -count : 0;
  }

  /**
   * Closes it: where the filesystem is still mounted, its users get ENOTCONN from then on. Its
   * number stays taken, by a descriptor on which reads and writes fail with EBADF. Otherwise a late
   * notification or reply could land in the next file that is opened, such as a rescue file.
   */
  void close() {
    int placeholder;
    try {
      placeholder = LibC.OPEN.call("/", O_PATH | O_CLOEXEC);
    } catch (FsException e) {
      LOG.warn("the descriptor number of {} cannot be reserved: {}", PATH, e.getMessage());
      FileDescriptors.close(descriptor);
      return;
    }
    try {
      LibC.DUP3.call(placeholder, descriptor, O_CLOEXEC);
    } finally {
      FileDescriptors.close(placeholder);
    }
  }
}
