package io.distfs.shared.libc;

import static io.distfs.shared.libc.OpenFlags.AT_EMPTY_PATH;
import static io.distfs.shared.libc.OpenFlags.AT_FDCWD;
import static io.distfs.shared.libc.OpenFlags.O_CLOEXEC;
import static io.distfs.shared.libc.OpenFlags.O_CREAT;
import static io.distfs.shared.libc.OpenFlags.O_DIRECTORY;
import static io.distfs.shared.libc.OpenFlags.O_EXCL;
import static io.distfs.shared.libc.OpenFlags.O_NOFOLLOW;
import static io.distfs.shared.libc.OpenFlags.O_PATH;
import static io.distfs.shared.libc.OpenFlags.O_WRONLY;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.proc.ProcessFiles;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * A local inode by its descriptor. Names are single components as bytes, and no call follows a
 * symlink or replaces an entry, so nothing outside a directory can be reached from its handle.
 * Calls throw FsException with their errno. Not thread-safe.
 */
public final class InodeHandle implements AutoCloseable {
  private static final int PRIVATE_FILE = 0600;
  private static final int PRIVATE_DIRECTORY = 0700;

  /** By number, since glibc exports mknodat only from 2.33. */
  private static final long SYS_MKNODAT = OpenFlags.IS_ARM ? 33 : 259;

  private final int descriptor;

  private InodeHandle(long descriptor) {
    this.descriptor = (int) descriptor;
  }

  /** A directory that the user has named; symlinks in this path are followed. */
  public static InodeHandle ofDirectory(Path path) {
    return new InodeHandle(call(LibC.OPENAT, AT_FDCWD, path, O_DIRECTORY | O_CLOEXEC, 0));
  }

  /** An entry of any type, for its attributes or its own entries. */
  public InodeHandle open(byte[] name) {
    return new InodeHandle(call(LibC.OPENAT, descriptor, name, O_PATH | O_NOFOLLOW | O_CLOEXEC, 0));
  }

  /** A new file that only its owner can use, open for writing. */
  public InodeHandle createFile(byte[] name) {
    return new InodeHandle(
        call(LibC.OPENAT, descriptor, name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, PRIVATE_FILE));
  }

  /** Only its owner can enter it. */
  public void makeDirectory(byte[] name) {
    call(LibC.MKDIRAT, descriptor, name, PRIVATE_DIRECTORY);
  }

  /** A device, FIFO or socket, by the type bits of a mode. */
  public void makeNode(byte[] name, int type, long device) {
    call(LibC.SYSCALL, SYS_MKNODAT, descriptor, name, type | PRIVATE_FILE, device);
  }

  public void makeSymlink(byte[] name, byte[] target) {
    call(LibC.SYMLINKAT, target, descriptor, name);
  }

  /** A further name for an entry of another directory. */
  public void link(byte[] name, InodeHandle directory, byte[] existing) {
    call(LibC.LINKAT, directory.descriptor, existing, descriptor, name, 0);
  }

  public void unlink(byte[] name) {
    call(LibC.UNLINKAT, descriptor, name, 0);
  }

  /** Writes all bytes. */
  public void write(long offset, byte[] bytes) {
    for (int done = 0; done < bytes.length; ) {
      byte[] rest = done == 0 ? bytes : Arrays.copyOfRange(bytes, done, bytes.length);
      done += (int) call(LibC.PWRITE, descriptor, rest, rest.length, offset + done);
    }
  }

  public void truncate(long size) {
    call(LibC.FTRUNCATE, descriptor, size);
  }

  public void setOwner(int uid, int gid) {
    call(LibC.FCHOWNAT, descriptor, new byte[0], uid, gid, AT_EMPTY_PATH);
  }

  public void setPermissions(int permissions) {
    call(LibC.CHMOD, ownPath(), permissions);
  }

  public void setXattr(byte[] name, byte[] value) {
    call(LibC.SETXATTR, ownPath(), name, value, value.length, 0);
  }

  /** Each as seconds and nanoseconds. */
  public void setTimes(long atimeSeconds, int atimeNanos, long mtimeSeconds, int mtimeNanos) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment times =
          arena.allocateFrom(JAVA_LONG, atimeSeconds, atimeNanos, mtimeSeconds, mtimeNanos);
      call(LibC.UTIMENSAT, AT_FDCWD, ownPath(), times, 0);
    }
  }

  /** Makes its whole filesystem durable. For a handle of {@link #ofDirectory}. */
  public void syncFilesystem() {
    call(LibC.SYNCFS, descriptor);
  }

  /** It leads to the inode itself, even if that is a symlink. */
  private Path ownPath() {
    return ProcessFiles.SELF.descriptor(descriptor);
  }

  /** Callers add the path to the message, so it names no function. */
  private static long call(LibC function, Object... arguments) {
    long result = function.tryCall(arguments);
    if (result < 0) {
      Errno errno = LibC.errno(result);
      throw new FsException(errno, errno.words());
    }
    return result;
  }

  /** A network filesystem may report a failed write only here. */
  @Override
  public void close() {
    call(LibC.CLOSE, descriptor);
  }
}
