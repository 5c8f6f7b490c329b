package io.distfs.server.cluster;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.Accounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who may enter a data folder: its owner alone. It holds everybody's files, and whoever reads them
 * there is asked for no permission of the filesystem. Stateless.
 */
final class FolderAccess {
  private static final Logger LOG = LoggerFactory.getLogger(FolderAccess.class);

  /** What chmod(2) sets. */
  private static final int MODE_BITS = 07777;

  /** The bits of the group and of all others. */
  private static final int NOT_OWNER = 0077;

  private static final String MODE = "unix:mode";
  private static final String UID = "unix:uid";
  private static final String GID = "unix:gid";

  private FolderAccess() {}

  /**
   * Takes a folder's access from all but its owner, whose own bits stay as narrow as they are.
   *
   * @throws FsException EACCES if it belongs to somebody else
   */
  static void closeToOthers(Path root) throws IOException {
    int mode = mode(root);
    if ((mode & NOT_OWNER) == 0) {
      return;
    }
    try {
      Files.setAttribute(root, MODE, mode & ~NOT_OWNER);
    } catch (IOException e) {
      throw new FsException(
          Errno.EACCES,
          "data directory "
              + root.toAbsolutePath()
              + " has mode "
              + octal(mode)
              + " and cannot be made private ("
              + e.getMessage()
              + "): make this user its owner, or choose a directory where modes can be set",
          e);
    }
  }

  /**
   * Refuses a folder of somebody else's. Nothing in it can be seen, so that it would pass for one
   * that is not formatted; usual where root formatted it for a server that is not run by root.
   *
   * @throws FsException EACCES
   */
  static void requireEntry(Path root) {
    if (Files.isDirectory(root) && !Files.isExecutable(root)) {
      throw new FsException(
          Errno.EACCES,
          "data directory "
              + root.toAbsolutePath()
              + " is not accessible to this user: start as its owner, or chown -R it");
    }
  }

  /**
   * Refuses to write into a folder as anybody but its owner, root included: the server could not
   * open what root leaves there.
   *
   * @throws FsException EACCES
   */
  static void requireOwner(Path root) throws IOException {
    if (!Files.getAttribute(root, UID).equals(Accounts.own())) {
      throw new FsException(
          Errno.EACCES,
          "data directory %s belongs to %s: run this as that user (sudo -u %2$s)"
              .formatted(root.toAbsolutePath(), Files.getOwner(root).getName()));
    }
  }

  /**
   * Gives the owner of a folder what root has made in it: the server runs as that one, and could
   * not open it else.
   */
  static void leaveToOwner(Path root) throws IOException {
    if (Accounts.own() != Accounts.ROOT) {
      return;
    }
    Object owner = Files.getAttribute(root, UID);
    Object group = Files.getAttribute(root, GID);
    try (Stream<Path> files = Files.list(root)) {
      for (Path file : files.toList()) {
        if (Files.getAttribute(file, UID, LinkOption.NOFOLLOW_LINKS).equals(Accounts.ROOT)) {
          Files.setAttribute(file, GID, group, LinkOption.NOFOLLOW_LINKS);
          Files.setAttribute(file, UID, owner, LinkOption.NOFOLLOW_LINKS);
        }
      }
    }
  }

  /**
   * Logs a warning when others than the owner may enter or read a folder. No more than that: one
   * formatted by an earlier release, or opened since to a group on purpose, goes on working.
   */
  static void warnWhereOpen(Path root) throws IOException {
    int mode = mode(root);
    if ((mode & NOT_OWNER) != 0) {
      Path path = root.toAbsolutePath();
      LOG.warn(
          "data directory {} has mode {}, so other local users may read all files in"
              + " it; run: chmod 700 {}",
          path,
          octal(mode),
          path);
    }
  }

  private static int mode(Path root) throws IOException {
    return (Integer) Files.getAttribute(root, MODE) & MODE_BITS;
  }

  private static String octal(int mode) {
    return "%04o".formatted(mode);
  }
}
