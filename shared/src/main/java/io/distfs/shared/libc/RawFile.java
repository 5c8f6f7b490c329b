package io.distfs.shared.libc;

import static io.distfs.shared.libc.OpenFlags.AT_EMPTY_PATH;
import static io.distfs.shared.libc.OpenFlags.O_CLOEXEC;
import static io.distfs.shared.libc.OpenFlags.O_NONBLOCK;
import static io.distfs.shared.libc.OpenFlags.O_RDWR;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * A file by its descriptor, for what FileChannel does not offer. Thread-safe; closing waits for
 * transfers under way, and a later one fails: its descriptor may be another file's by then.
 */
public final class RawFile implements AutoCloseable {

  private static final int STATX_BLOCKS = 0x400;
  private static final long STATX_BLOCKS_OFFSET = 48;
  private static final long STATX_BLOCK_BYTES = 512;

  private static final int PAGE_BYTES = LibC.GETPAGESIZE.call();

  private final Path file;
  private final int descriptor;
  private final ReentrantReadWriteLock use = new ReentrantReadWriteLock();

  @GuardedBy("use")
  private boolean closed;

  private RawFile(Path file, int descriptor) {
    this.file = file;
    this.descriptor = descriptor;
  }

  /**
   * Opens an existing file for reading and writing.
   *
   * @throws FsException with the errno of the call
   */
  public static RawFile open(Path file, int flags) {
    return opened(file, O_RDWR | flags);
  }

  /**
   * Opens an existing file for reading only; a pipe or a device of that name is not waited for.
   *
   * @throws FsException with the errno of the call
   */
  public static RawFile openToRead(Path file, int flags) {
    return opened(file, O_NONBLOCK | flags);
  }

  private static RawFile opened(Path file, int flags) {
    long descriptor = LibC.OPEN.tryCall(file, O_CLOEXEC | flags);
    if (descriptor < 0) {
      throw new FsException(LibC.errno(descriptor), file + ": cannot be opened");
    }
    return new RawFile(file, (int) descriptor);
  }

  /** A path by which this process opens the same file again, whatever became of its name. */
  public Path openPath() {
    return ProcessFiles.SELF.descriptor(descriptor);
  }

  /**
   * Gives the first bytes their place on disk, as {@code posix_fallocate(3)}.
   *
   * @throws FsException with the errno of the call, ENOSPC first of all
   */
  public void allocate(long bytes) {
    long result = LibC.POSIX_FALLOCATE.tryCallRestarting(descriptor, 0, bytes);
    if (result < 0) {
      throw new FsException(
          LibC.errno(result), "%s: cannot allocate %d bytes on disk".formatted(file, bytes));
    }
  }

  /**
   * Bytes that have their place on disk: {@code stx_blocks} of statx(2), whose layout is the same
   * on all architectures.
   */
  public long allocatedBytes() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment answer = arena.allocate(CachedStat.STATX_BYTES, Long.BYTES);
      long result = LibC.STATX.tryCall(descriptor, "", AT_EMPTY_PATH, STATX_BLOCKS, answer);
      if (result < 0) {
        throw new FsException(LibC.errno(result), file + ": no attributes");
      }
      return answer.get(JAVA_LONG, STATX_BLOCKS_OFFSET) * STATX_BLOCK_BYTES;
    }
  }

  /** Fills memory from an offset; returns how many bytes were there. */
  public long read(long offset, MemorySegment into) throws IOException {
    return transfer(LibC.PREAD, "read", offset, into);
  }

  /** Fills all of some memory from an offset, and fails where the file ends before. */
  public void readFully(long offset, MemorySegment into) throws IOException {
    long done = 0;
    while (done < into.byteSize()) {
      long count = read(offset + done, into.asSlice(done));
      if (count == 0) {
        throw new IOException(
            "%s ends at %d, want %d bytes at %d"
                .formatted(file, offset + done, into.byteSize(), offset));
      }
      done += count;
    }
  }

  /**
   * Writes all of some memory at an offset.
   *
   * @throws FsException ENOSPC when there is no room for it, by the disk or by a quota
   */
  public void write(long offset, MemorySegment from) throws IOException {
    long done = 0;
    while (done < from.byteSize()) {
      long count = transfer(LibC.PWRITE, "written", offset + done, from.asSlice(done));
      if (count == 0) {
        throw new IOException("nothing written at " + (offset + done));
      }
      done += count;
    }
  }

  /** Makes durable all that was written, as {@code fdatasync(2)}. */
  public void force() throws IOException {
    sync(LibC.FDATASYNC);
  }

  /** Makes the whole filesystem durable, as {@code syncfs(2)}. */
  public void syncFilesystem() throws IOException {
    sync(LibC.SYNCFS);
  }

  private void sync(LibC function) throws IOException {
    use.readLock().lock();
    try {
      requireOpen();
      long result = function.tryCall(descriptor);
      if (result < 0) {
        throw new IOException(file + " cannot be fsynced: " + LibC.errno(result));
      }
    } finally {
      use.readLock().unlock();
    }
  }

  /** The descriptor, or -1 if it is closed; it stays so until {@link #releaseDescriptor}. */
  int acquireDescriptor() {
    use.readLock().lock();
    return closed ? -1 : descriptor;
  }

  void releaseDescriptor() {
    use.readLock().unlock();
  }

  @GuardedBy("use")
  private void requireOpen() throws ClosedChannelException {
    if (closed) {
      throw new ClosedChannelException();
    }
  }

  private long transfer(LibC function, String what, long offset, MemorySegment memory)
      throws IOException {
    long count;
    use.readLock().lock();
    try {
      requireOpen();
      count = function.tryCallRestarting(descriptor, memory, memory.byteSize(), offset);
    } finally {
      use.readLock().unlock();
    }
    if (count >= 0) {
      return count;
    }
    Errno errno = LibC.errno(count);
    String failure = "%d bytes at %d cannot be %s".formatted(memory.byteSize(), offset, what);
    if (errno == Errno.ENOSPC || errno == Errno.EDQUOT) {
      throw new FsException(Errno.ENOSPC, file + ": " + failure);
    }
    throw new IOException(failure + ": " + errno);
  }

  /** Harmless when it is closed already. Tells of no error: whoever wrote has forced, too. */
  @Override
  public void close() {
    use.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        long _ = LibC.CLOSE.tryCall(descriptor);
      }
    } finally {
      use.writeLock().unlock();
    }
  }

  /** Bytes of a page of memory, and of the page cache. */
  public static int pageBytes() {
    return PAGE_BYTES;
  }
}
