package io.distfs.client.rescue;

import io.distfs.shared.libc.Accounts;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The local directory in which rescue directories are created. Immutable.
 *
 * @param isSafe false if the daemon is root, and another user could replace a directory in it by a
 *     symlink. Root must then neither create paths that users have chosen, nor give files away
 */
record RescueParent(Path path, boolean isSafe) {
  private static final Logger LOG = LoggerFactory.getLogger(RescueParent.class);
  private static final int WRITABLE_BY_OTHERS = 0022;
  private static final int STICKY = 01000;

  /**
   * Creates it if need be. Other users can list root's, whatever the umask, to find their files.
   */
  static RescueParent prepare(Path wanted) throws IOException {
    if (Accounts.own() != Accounts.ROOT) {
      return new RescueParent(Files.createDirectories(wanted, RescueTree.PRIVATE_DIRECTORY), true);
    }
    RescueParent parent = prepareForRoot(wanted.toAbsolutePath());
    if (!parent.isSafe) {
      LOG.warn(
          "other users can rename directories in or above {}, so only root can read what is rescued there; choose another rescue-directory",
          wanted);
    } else if (parent.isPrivateAndDedicated()) { // as 0.4.0 created it
      openToAll(parent.path);
    }
    return parent;
  }

  private static RescueParent prepareForRoot(Path wanted) throws IOException {
    Path above = wanted.getParent();
    if (above == null || Files.exists(wanted)) {
      Path real = wanted.toRealPath();
      return new RescueParent(real, onlyRootCanRename(real));
    }
    RescueParent outer = prepareForRoot(above);
    Path created =
        Files.createDirectory(
            outer.path.resolve(above.relativize(wanted)), RescueTree.PRIVATE_DIRECTORY);
    if (outer.isSafe) {
      openToAll(created);
    }
    return new RescueParent(created, outer.isSafe);
  }

  private static boolean onlyRootCanRename(Path real) throws IOException {
    for (Path at = real; at != null; at = at.getParent()) {
      int mode = (int) Files.getAttribute(at, "unix:mode", LinkOption.NOFOLLOW_LINKS);
      int owner = (int) Files.getAttribute(at, "unix:uid", LinkOption.NOFOLLOW_LINKS);
      if (owner != Accounts.ROOT || ((mode & WRITABLE_BY_OTHERS) != 0 && (mode & STICKY) == 0)) {
        return false;
      }
    }
    return true;
  }

  /** A directory that also serves another purpose keeps its mode. */
  private boolean isPrivateAndDedicated() throws IOException {
    if (!Files.getPosixFilePermissions(path).equals(RescueTree.PRIVATE_DIRECTORY.value())) {
      return false;
    }
    try (DirectoryStream<Path> others =
        Files.newDirectoryStream(
            path,
            entry -> !String.valueOf(entry.getFileName()).startsWith(RescueDirectory.PREFIX))) {
      return !others.iterator().hasNext();
    }
  }

  private static void openToAll(Path directory) throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  /** Whether each user gets a directory, rather than the daemon's user getting all. */
  boolean servesOwners() {
    return isSafe && Accounts.own() == Accounts.ROOT;
  }
}
