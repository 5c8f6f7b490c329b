package io.distfs.mount.config;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Where a mount saves written data that it cannot deliver. Stateless. */
public final class RescueDirectories {
  /** For a read-only root, a missing home or a full disk. */
  private static final List<Path> FALLBACKS = List.of(Path.of("/var/tmp"), Path.of("/tmp"));

  private RescueDirectories() {}

  /**
   * The directories to try, in order. None lies on the mount itself, as a home directory may.
   *
   * @throws FsException EINVAL if the configured one cannot serve
   */
  public static List<Path> of(Optional<Path> configured, Path mountPoint, boolean root) {
    Path first = configured.orElseGet(() -> usual(root)).toAbsolutePath().normalize();
    if (configured.isPresent() && (first.startsWith(mountPoint) || Files.isRegularFile(first))) {
      throw new FsException(
          Errno.EINVAL,
          "rescue-directory " + first + " must be a local directory outside " + mountPoint);
    }
    return Stream.concat(Stream.of(first), FALLBACKS.stream())
        .filter(directory -> !directory.startsWith(mountPoint))
        .toList();
  }

  private static Path usual(boolean root) {
    return root
        ? Path.of("/var/lib/distfs-rescue")
        : Path.of(System.getProperty("user.home"), ".local/state/distfs/rescue");
  }
}
