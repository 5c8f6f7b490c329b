package io.distfs.cli.place;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.wire.DirectoryAttribute;
import io.distfs.shared.wire.WireLimits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.util.List;

/**
 * A directory on a DistFS mount that the servers know.
 *
 * @param path without symbolic links
 */
public record MountedDirectory(Path path, InodeId inode) {
  /** Finds a directory and fsyncs it, since its creation may still be written behind. */
  public static MountedDirectory of(Path given) throws IOException {
    Path path = given.toRealPath();
    if (!Files.isDirectory(path)) {
      throw new IOException(given + " is not a directory");
    }
    // Elsewhere the inode number would name an unrelated directory of the cluster.
    Mounts.Mount mount = Mounts.read().holding(path).orElse(null);
    if (mount == null || number(mount.point(), "dev") != number(path, "dev")) {
      throw new IOException(given + " is not on a DistFS mount");
    }
    try (FileChannel directory = FileChannel.open(path)) {
      directory.force(true);
    }
    return new MountedDirectory(path, MountServices.inode(path));
  }

  /** Its {@link DirectoryAttribute}; empty if the mount does not provide it. */
  public List<DirectoryAttribute.Line> attribute() throws IOException {
    ByteBuffer value = ByteBuffer.allocate(WireLimits.XATTR_VALUE_BYTES_MAX);
    try {
      Files.getFileAttributeView(path, UserDefinedFileAttributeView.class)
          .read(DirectoryAttribute.SHORT_NAME, value);
    } catch (FileSystemException e) {
      return List.of(); // the caller asks the servers, which report any real fault
    }
    return DirectoryAttribute.decode(value.flip());
  }

  private static long number(Path path, String attribute) throws IOException {
    return ((Number) Files.getAttribute(path, "unix:" + attribute)).longValue();
  }
}
