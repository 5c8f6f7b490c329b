package io.distfs.server.disk;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.mount.MountTable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What {@code /etc/fstab} expects to be mounted. With {@code nofail}, a disk that failed to mount
 * leaves an empty directory on the system disk, which looks like a new disk. Stateless.
 */
final class Fstab {
  private static final Path FILE = Path.of("/etc/fstab");

  private Fstab() {}

  /** Throws ENXIO if a path lies at or below a mount point that has nothing mounted. */
  static void requireMounted(Path disk) throws IOException {
    if (Files.isReadable(FILE)) {
      Optional<Path> point = unmounted(disk, Files.readAllBytes(FILE), MountTable.read());
      if (point.isPresent()) {
        throw new FsException(
            Errno.ENXIO,
            "%s is in /etc/fstab but not mounted; run 'mount %1$s'".formatted(point.get()));
      }
    }
  }

  static Optional<Path> unmounted(Path disk, byte[] fstab, MountTable mounted) {
    // Decoded leniently: a comment may be in any encoding.
    return new String(fstab, StandardCharsets.UTF_8)
        .lines()
        .map(line -> line.strip().split("\\s+", -1))
        .filter(fields -> fields.length > 1 && !fields[0].startsWith("#"))
        .map(fields -> MountTable.unescaped(fields[1]))
        .map(point -> point.replaceAll("/+", "/"))
        .filter(
            point ->
                point.length() > 1 && (disk + "/").startsWith(point.replaceAll("/$", "") + "/"))
        .map(Path::of)
        .filter(point -> mounted.on(resolved(point)).isEmpty())
        .findFirst();
  }

  private static Path resolved(Path point) {
    try {
      return point.toRealPath();
    } catch (IOException _) {
      return point; // nothing is mounted on what does not exist
    }
  }
}
