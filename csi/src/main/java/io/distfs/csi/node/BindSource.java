package io.distfs.csi.node;

import static io.distfs.shared.libc.OpenFlags.AT_EMPTY_PATH;
import static io.distfs.shared.libc.OpenFlags.AT_FDCWD;
import static io.distfs.shared.libc.OpenFlags.O_CLOEXEC;
import static io.distfs.shared.libc.OpenFlags.O_PATH;

import io.distfs.csi.rpc.Calls;
import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.FileDescriptors;
import io.distfs.shared.libc.LibC;
import io.distfs.shared.proc.ProcessFiles;
import io.grpc.Status;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An open directory below the node's mount. It is bound by its descriptor, since a pod could
 * replace part of its path with a symlink after any check. Needs Linux 5.12.
 */
record BindSource(int descriptor) implements AutoCloseable {
  // These numbers are the same on amd64 and arm64.
  private static final int OPEN_TREE = 428;
  private static final int MOVE_MOUNT = 429;
  private static final int OPENAT2 = 437;
  private static final int MOUNT_SETATTR = 442;
  private static final int OPEN_TREE_CLONE = 1;
  private static final int MOVE_MOUNT_F_EMPTY_PATH = 4;
  private static final int RESOLVE_NO_XDEV = 1;
  private static final int RESOLVE_NO_SYMLINKS = 4;
  private static final int RESOLVE_BENEATH = 8;

  /** NOT_FOUND; INVALID_ARGUMENT for a path that might lead out of the mount, or to a file. */
  static BindSource open(Path mount, String relative) {
    int top = LibC.OPEN.call(mount, O_PATH | O_CLOEXEC);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment how =
          arena.allocateFrom(
              ValueLayout.JAVA_LONG,
              O_PATH | O_CLOEXEC,
              0,
              RESOLVE_BENEATH | RESOLVE_NO_SYMLINKS | RESOLVE_NO_XDEV);
      // The slash demands a directory.
      return new BindSource(call(OPENAT2, top, relative + "/", how, how.byteSize()));
    } catch (FsException e) {
      throw switch (e.errno()) {
        case ENOENT ->
            Calls.error(Status.NOT_FOUND, "%s does not exist in the driver's root", relative);
        case ELOOP, EXDEV ->
            Calls.error(
                Status.INVALID_ARGUMENT,
                "%s contains a symlink or a mount point, which could lead out of the driver's root",
                relative);
        case ENOTDIR -> Calls.error(Status.INVALID_ARGUMENT, "%s is not a directory", relative);
        default -> e;
      };
    } finally {
      FileDescriptors.close(top);
    }
  }

  boolean isMountedAt(Path target) throws IOException {
    return Files.isSameFile(ProcessFiles.SELF.descriptor(descriptor), target);
  }

  /**
   * The attributes are set before the mount is attached: a remount would not propagate to the host.
   */
  void bind(Path target, long attributes) {
    int tree = call(OPEN_TREE, descriptor, "", OPEN_TREE_CLONE | O_CLOEXEC | AT_EMPTY_PATH);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment change = arena.allocateFrom(ValueLayout.JAVA_LONG, attributes, 0, 0, 0);
      int _ = call(MOUNT_SETATTR, tree, "", AT_EMPTY_PATH, change, change.byteSize());
      int _ = call(MOVE_MOUNT, tree, "", AT_FDCWD, target, MOVE_MOUNT_F_EMPTY_PATH);
    } finally {
      FileDescriptors.close(tree);
    }
  }

  private static int call(Object... numberAndArguments) {
    try {
      return LibC.SYSCALL.call(numberAndArguments);
    } catch (FsException e) {
      String remedy =
          switch (e.errno()) {
            case ENOSYS -> "; the node plugin needs Linux 5.12";
            case EPERM -> "; the node plugin must be privileged";
            default -> "";
          };
      throw new FsException(e.errno(), "cannot bind the volume: " + e.errno().words() + remedy, e);
    }
  }

  @Override
  public void close() {
    FileDescriptors.close(descriptor);
  }
}
