package io.distfs.mount.point;

import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.LibC;
import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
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

  /** Its two descriptors stay open until the process ends. */
  private static Path mounted() throws IOException {
    try {
      int context = LibC.SYSCALL.call(FSOPEN, "fusectl", CLOSE_ON_EXEC);
      LibC.SYSCALL.call(FSCONFIG, context, CREATE, 0, 0, 0);
      int mount = LibC.SYSCALL.call(FSMOUNT, context, CLOSE_ON_EXEC, 0);
      return ProcessFiles.of(ProcessHandle.current().pid()).descriptor(mount);
    } catch (FsException e) {
      throw new IOException(USUAL + " is not mounted, and cannot be: " + e.errno().words(), e);
    }
  }
}
