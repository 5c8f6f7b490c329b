package io.distfs.cli.place;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.InodeNumbers;
import io.distfs.shared.libc.LibC;
import io.distfs.shared.message.Answer;
import io.distfs.shared.setting.QuotaStatus;
import io.distfs.shared.wire.AnswerCodec;
import io.distfs.shared.wire.ServiceAttribute;
import io.distfs.shared.wire.WireLimits;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Asks a mount through its {@link ServiceAttribute}s, which every user may. Stateless. */
public final class MountServices {
  private static final MethodHandle GET =
      LibC.function(
          "lgetxattr",
          FunctionDescriptor.of(
              ValueLayout.JAVA_LONG,
              ValueLayout.ADDRESS,
              ValueLayout.ADDRESS,
              ValueLayout.ADDRESS,
              ValueLayout.JAVA_LONG));
  private static final MethodHandle SET =
      LibC.function(
          "lsetxattr",
          FunctionDescriptor.of(
              ValueLayout.JAVA_INT,
              ValueLayout.ADDRESS,
              ValueLayout.ADDRESS,
              ValueLayout.ADDRESS,
              ValueLayout.JAVA_LONG,
              ValueLayout.JAVA_INT));

  private MountServices() {}

  /** The ID of an inode, which in a snapshot is not its st_ino. Follows no symbolic link. */
  public static InodeId inode(Path path) throws IOException {
    long number =
        ((Number) Files.getAttribute(path, "unix:ino", LinkOption.NOFOLLOW_LINKS)).longValue();
    return InodeNumbers.isDerived(number)
        ? ((Answer.Node) get(path, ServiceAttribute.INODE.with())).attributes().inode()
        : new InodeId(number);
  }

  /** The quotas that concern this user in a directory. */
  public static List<QuotaStatus> quotas(Path directory) {
    return ((Answer.Limits) get(directory, ServiceAttribute.QUOTAS.with())).quotas();
  }

  /** The snapshots of a directory, oldest first. */
  public static List<SnapshotInfo> snapshots(Path directory) {
    List<SnapshotInfo> all = new ArrayList<>();
    List<SnapshotInfo> page;
    do {
      long after = all.isEmpty() ? 0 : all.getLast().number();
      page = ((Answer.Snapshots) get(directory, ServiceAttribute.SNAPSHOTS.with(after))).page();
    } while (all.addAll(page));
    return all;
  }

  static Answer get(Path path, String name) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment value = arena.allocate(WireLimits.XATTR_VALUE_BYTES_MAX);
      long length;
      try {
        length =
            (long)
                GET.invokeExact(
                    LibC.state(),
                    LibC.path(arena, path.toString()),
                    arena.allocateFrom(name),
                    value,
                    value.byteSize());
      } catch (Throwable e) {
        throw LibC.unexpected(e);
      }
      require(length >= 0, path);
      return AnswerCodec.decode(
          ByteBuffer.wrap(value.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE)));
    }
  }

  static void set(Path path, String name, byte[] value) {
    int status;
    try (Arena arena = Arena.ofConfined()) {
      status =
          (int)
              SET.invokeExact(
                  LibC.state(),
                  LibC.path(arena, path.toString()),
                  arena.allocateFrom(name),
                  arena.allocateFrom(ValueLayout.JAVA_BYTE, value),
                  (long) value.length,
                  0);
    } catch (Throwable e) {
      throw LibC.unexpected(e);
    }
    require(status == 0, path);
  }

  private static void require(boolean hasSucceeded, Path path) {
    if (hasSucceeded) {
      return;
    }
    Errno errno = Errno.of(LibC.errno(LibC.state()));
    throw new FsException(errno, path + ": " + errno.words());
  }
}
