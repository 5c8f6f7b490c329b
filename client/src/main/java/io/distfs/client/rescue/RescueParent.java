package io.distfs.client.rescue;

import io.distfs.shared.libc.Accounts;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * The local directory in which rescue directories are created. Root uses only one that no other
 * user can replace, or a symlink could send its writes, reads and changes of owner anywhere.
 * Stateless.
 */
final class RescueParent {
  private static final int WRITABLE_BY_OTHERS = 0022;
  private static final int STICKY = 01000;

  private RescueParent() {}

  /**
   * Creates it if need be, and returns the path to use. Other users can list root's, whatever the
   * umask, to find their files.
   */
  static Path prepare(Path wanted) throws IOException {
    if (Accounts.own() != Accounts.ROOT) {
      return Files.createDirectories(wanted, RescueTree.PRIVATE_DIRECTORY);
    }
    Path parent = resolveForRoot(wanted.toAbsolutePath());
    if (isPrivateAndDedicated(parent)) { // as 0.4.0 created it
      openToAll(parent);
    }
    return parent;
  }

  /** From the top down, so that no other user can change a component after its check. */
  private static Path resolveForRoot(Path wanted) throws IOException {
    Path above = wanted.getParent();
    Path at =
        above == null
            ? wanted
            : resolveForRoot(above).resolve(wanted.getName(above.getNameCount())).normalize();
    if (Files.notExists(at, LinkOption.NOFOLLOW_LINKS)) {
      openToAll(Files.createDirectory(at, RescueTree.PRIVATE_DIRECTORY));
    }
    // In a user namespace, the host's root has another number.
    int owner = attribute(at, "unix:uid");
    boolean isRoots = owner == Accounts.ROOT || owner == attribute(Path.of("/"), "unix:uid");
    if (isRoots && Files.isSymbolicLink(at)) {
      var _ = at.toRealPath(); // fails for a loop
      return resolveForRoot(at.resolveSibling(Files.readSymbolicLink(at)));
    }
    int mode = attribute(at, "unix:mode");
    if (!isRoots || ((mode & WRITABLE_BY_OTHERS) != 0 && (mode & STICKY) == 0)) {
      throw new IOException("users other than root can change " + at);
    }
    return at;
  }

  private static int attribute(Path path, String name) throws IOException {
    return (int) Files.getAttribute(path, name, LinkOption.NOFOLLOW_LINKS);
  }

  /** A directory that also serves another purpose keeps its mode. */
  private static boolean isPrivateAndDedicated(Path path) throws IOException {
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
}
