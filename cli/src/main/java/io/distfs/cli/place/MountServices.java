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
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Asks a mount through its {@link ServiceAttribute}s, which every user may. Stateless. */
public final class MountServices {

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
      long length = LibC.LGETXATTR.tryCall(path, name, value, value.byteSize());
      require(length, path);
      return AnswerCodec.MESSAGE.decode(
          ByteBuffer.wrap(value.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE)));
    }
  }

  static void set(Path path, String name, byte[] value) {
    require(LibC.LSETXATTR.tryCall(path, name, value, value.length, 0), path);
  }

  private static void require(long result, Path path) {
    if (result >= 0) {
      return;
    }
    Errno errno = LibC.errno(result);
    throw new FsException(errno, path + ": " + errno.words());
  }
}
