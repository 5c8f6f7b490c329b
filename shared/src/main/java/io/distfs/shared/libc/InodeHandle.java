package io.distfs.shared.libc;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A local inode by its descriptor. Names are single components as bytes, and no call follows a
 * symlink or replaces an entry, so nothing outside a directory can be reached from its handle.
 * Calls throw FsException with their errno. Not thread-safe.
 */
public final class InodeHandle implements AutoCloseable {
  private static final boolean IS_ARM = System.getProperty("os.arch").equals("aarch64");
  private static final int O_WRONLY = 1;
  private static final int O_CREAT_EXCL = 0xC0;
  private static final int O_DIRECTORY = IS_ARM ? 0x4000 : 0x10000;
  private static final int O_NOFOLLOW = IS_ARM ? 0x8000 : 0x20000;
  private static final int O_CLOEXEC = 0x80000;
  private static final int O_PATH = 0x200000;
  private static final int AT_FDCWD = -100;
  private static final int AT_EMPTY_PATH = 0x1000;
  private static final int PRIVATE_FILE = 0600;
  private static final int PRIVATE_DIRECTORY = 0700;

  /** By number, since glibc exports mknodat only from 2.33. */
  private static final long SYS_MKNODAT = IS_ARM ? 33 : 259;

  private static final MethodHandle OPENAT =
      LibC.variadic("openat", takes(JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT), 3);
  private static final MethodHandle SYSCALL =
      LibC.variadic(
          "syscall",
          FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, ADDRESS, JAVA_LONG, JAVA_LONG),
          1);
  private static final MethodHandle MKDIRAT =
      LibC.function("mkdirat", takes(JAVA_INT, ADDRESS, JAVA_INT));
  private static final MethodHandle SYMLINKAT =
      LibC.function("symlinkat", takes(ADDRESS, JAVA_INT, ADDRESS));
  private static final MethodHandle LINKAT =
      LibC.function("linkat", takes(JAVA_INT, ADDRESS, JAVA_INT, ADDRESS, JAVA_INT));
  private static final MethodHandle UNLINKAT =
      LibC.function("unlinkat", takes(JAVA_INT, ADDRESS, JAVA_INT));
  private static final MethodHandle PWRITE =
      LibC.function(
          "pwrite", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_LONG));
  private static final MethodHandle FTRUNCATE =
      LibC.function("ftruncate", takes(JAVA_INT, JAVA_LONG));
  private static final MethodHandle FCHOWNAT =
      LibC.function("fchownat", takes(JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT, JAVA_INT));
  private static final MethodHandle CHMOD = LibC.function("chmod", takes(ADDRESS, JAVA_INT));
  private static final MethodHandle SETXATTR =
      LibC.function("setxattr", takes(ADDRESS, ADDRESS, ADDRESS, JAVA_LONG, JAVA_INT));
  private static final MethodHandle UTIMENSAT =
      LibC.function("utimensat", takes(JAVA_INT, ADDRESS, ADDRESS, JAVA_INT));
  private static final MethodHandle SYNCFS = LibC.function("syncfs", takes(JAVA_INT));
  private static final MethodHandle CLOSE = LibC.function("close", takes(JAVA_INT));

  private final int descriptor;

  private InodeHandle(long descriptor) {
    this.descriptor = (int) descriptor;
  }

  private static FunctionDescriptor takes(MemoryLayout... arguments) {
    return FunctionDescriptor.of(JAVA_INT, arguments);
  }

  /** A directory that the user has named; symlinks in this path are followed. */
  public static InodeHandle ofDirectory(Path path) {
    return new InodeHandle(
        call(OPENAT, AT_FDCWD, LibC.bytes(path.toString()), O_DIRECTORY | O_CLOEXEC, 0));
  }

  /** An entry of any type, for its attributes or its own entries. */
  public InodeHandle open(byte[] name) {
    return new InodeHandle(call(OPENAT, descriptor, name, O_PATH | O_NOFOLLOW | O_CLOEXEC, 0));
  }

  /** A new file that only its owner can use, open for writing. */
  public InodeHandle createFile(byte[] name) {
    return new InodeHandle(
        call(OPENAT, descriptor, name, O_WRONLY | O_CREAT_EXCL | O_CLOEXEC, PRIVATE_FILE));
  }

  /** Only its owner can enter it. */
  public void makeDirectory(byte[] name) {
    long _ = call(MKDIRAT, descriptor, name, PRIVATE_DIRECTORY);
  }

  /** A device, FIFO or socket, by the type bits of a mode. */
  public void makeNode(byte[] name, int type, long device) {
    long _ =
        call(SYSCALL, SYS_MKNODAT, (long) descriptor, name, (long) (type | PRIVATE_FILE), device);
  }

  public void makeSymlink(byte[] name, byte[] target) {
    long _ = call(SYMLINKAT, target, descriptor, name);
  }

  /** A further name for an entry of another directory. */
  public void link(byte[] name, InodeHandle directory, byte[] existing) {
    long _ = call(LINKAT, directory.descriptor, existing, descriptor, name, 0);
  }

  public void unlink(byte[] name) {
    long _ = call(UNLINKAT, descriptor, name, 0);
  }

  /** Writes all bytes. */
  public void write(long offset, byte[] bytes) {
    for (int done = 0; done < bytes.length; ) {
      byte[] rest = done == 0 ? bytes : Arrays.copyOfRange(bytes, done, bytes.length);
      done += (int) call(PWRITE, descriptor, rest, (long) rest.length, offset + done);
    }
  }

  public void truncate(long size) {
    long _ = call(FTRUNCATE, descriptor, size);
  }

  public void setOwner(int uid, int gid) {
    long _ = call(FCHOWNAT, descriptor, new byte[0], uid, gid, AT_EMPTY_PATH);
  }

  public void setPermissions(int permissions) {
    long _ = call(CHMOD, ownPath(), permissions);
  }

  public void setXattr(byte[] name, byte[] value) {
    long _ = call(SETXATTR, ownPath(), name, value, (long) value.length, 0);
  }

  /** Each as seconds and nanoseconds. */
  public void setTimes(long atimeSeconds, int atimeNanos, long mtimeSeconds, int mtimeNanos) {
    byte[] times =
        ByteBuffer.allocate(4 * Long.BYTES)
            .order(ByteOrder.nativeOrder())
            .putLong(atimeSeconds)
            .putLong(atimeNanos)
            .putLong(mtimeSeconds)
            .putLong(mtimeNanos)
            .array();
    long _ = call(UTIMENSAT, AT_FDCWD, ownPath(), times, 0);
  }

  /** Makes its whole filesystem durable. For a handle of {@link #ofDirectory}. */
  public void syncFilesystem() {
    long _ = call(SYNCFS, descriptor);
  }

  /** It leads to the inode itself, even if that is a symlink. */
  private byte[] ownPath() {
    return LibC.bytes("/proc/self/fd/" + descriptor);
  }

  /** Arrays are passed as C strings. */
  private static long call(MethodHandle function, Object... arguments) {
    MemorySegment state = LibC.state();
    long result;
    try (Arena arena = Arena.ofConfined()) {
      List<Object> all = new ArrayList<>(List.of(state));
      for (Object argument : arguments) {
        all.add(
            argument instanceof byte[] bytes
                ? arena
                    .allocate(bytes.length + 1L, Long.BYTES)
                    .copyFrom(MemorySegment.ofArray(bytes))
                : argument);
      }
      result = ((Number) function.invokeWithArguments(all)).longValue();
    } catch (Throwable e) {
      throw LibC.unexpected(e);
    }
    if (result < 0) {
      Errno errno = Errno.of(LibC.errno(state));
      throw new FsException(errno, errno.words());
    }
    return result;
  }

  /** A network filesystem may report a failed write only here. */
  @Override
  public void close() {
    long _ = call(CLOSE, descriptor);
  }
}
