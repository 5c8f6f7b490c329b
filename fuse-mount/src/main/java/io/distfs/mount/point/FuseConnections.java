package io.distfs.mount.point;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.distfs.shared.error.Errno;
import io.distfs.shared.libc.LibC;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The files by which the kernel is told to end a connection. Without systemd, as in most
 * containers, nobody has mounted them; then this process does, for itself alone and in no place.
 * See fsopen(2). Stateless.
 */
final class FuseConnections {
  private static final Path USUAL = Path.of("/sys/fs/fuse/connections");

  /** The same on all architectures; the C library has functions for them since 2.36 only. */
  private static final long FSOPEN = 430;

  private static final long FSCONFIG = 431;
  private static final long FSMOUNT = 432;

  private static final long CLOSE_ON_EXEC = 1;
  private static final long CREATE = 6;

  private static final FunctionDescriptor SYSCALL =
      FunctionDescriptor.of(
          JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);

  private FuseConnections() {}

  /**
   * The file that ends the connection of this number; a child of this process can open it too.
   *
   * @throws IOException if there is none, and this process may not mount
   */
  static Path abort(String number) throws IOException {
    Path usual = USUAL.resolve(number).resolve("abort");
    return Files.isWritable(usual) ? usual : mounted().resolve(number).resolve("abort");
  }

  /**
   * Its two descriptors stay open until the process ends. Linked here: that takes milliseconds of a
   * start, and most machines do not need it.
   */
  private static Path mounted() throws IOException {
    MethodHandle syscall = LibC.variadic("syscall", SYSCALL, 1);
    try (Arena arena = Arena.ofConfined()) {
      long context = call(syscall, FSOPEN, arena.allocateFrom("fusectl").address(), CLOSE_ON_EXEC);
      long _ = call(syscall, FSCONFIG, context, CREATE);
      long mount = call(syscall, FSMOUNT, context, CLOSE_ON_EXEC);
      return Path.of("/proc/" + ProcessHandle.current().pid() + "/fd/" + mount);
    }
  }

  private static long call(MethodHandle syscall, long number, long first, long second)
      throws IOException {
    long result;
    try {
      result = (long) syscall.invokeExact(LibC.state(), number, first, second, 0L, 0L, 0L);
    } catch (Throwable e) {
      throw LibC.unexpected(e);
    }
    if (result < 0) {
      Errno errno = Errno.of(LibC.errno(LibC.state()));
      throw new IOException(USUAL + " is not mounted, and cannot be: " + errno.words());
    }
    return result;
  }
}
