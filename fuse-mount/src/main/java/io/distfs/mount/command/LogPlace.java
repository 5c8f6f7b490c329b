package io.distfs.mount.command;

import io.distfs.mount.logging.MountLogging;
import io.distfs.shared.error.FsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where a mount logs. Immutable.
 *
 * @param file null for standard error
 * @param isChosen by the user, who wants it there or nowhere; else there are others
 */
record LogPlace(@Nullable Path file, boolean isChosen) {
  private static final Logger LOG = LoggerFactory.getLogger(LogPlace.class);

  /** In the foreground. */
  static LogPlace standardError() {
    return new LogPlace(null, true);
  }

  /** Where the user wants it. */
  static LogPlace chosen(Path file) {
    return new LogPlace(file, true);
  }

  /** In the background, unless told otherwise; for /mnt/distfs: {@code mount-mnt-distfs.log}. */
  static LogPlace usual(Path mountPoint, boolean root) {
    String name = mountPoint.toString().substring(1).replace('/', '-');
    String file = "mount-" + (name.isEmpty() ? "root" : name) + ".log";
    Path folder =
        root
            ? Path.of("/var/log/distfs")
            : Path.of(System.getProperty("user.home"), ".local/state/distfs");
    return new LogPlace(folder.resolve(file), false);
  }

  /**
   * From now on the log goes there. Where the usual file cannot be written, as on a read-only root
   * or without a home, the mount is not given up for it: the log goes to the journal, else to a new
   * folder for temporary files, and standard error says so.
   *
   * @throws FsException EACCES if the chosen file cannot be written
   */
  void open() {
    if (file == null) {
      return;
    }
    try {
      MountLogging.toFile(file);
    } catch (FsException e) {
      if (isChosen) {
        throw e;
      }
      System.err.println("distfs-mount: " + file + " cannot be written; " + another(file));
      LOG.info("logging here because {}", e.getMessage());
    }
  }

  /** As {@link #open}, but never fails, and avoids the mount, which has no daemon yet. */
  void openForRecovery(Path mountPoint) {
    if (file != null && file.startsWith(mountPoint)) {
      System.err.println("distfs-mount: " + file + " is on the mount; " + another(file));
    } else {
      new LogPlace(file, false).open();
    }
  }

  private static String another(Path unwritable) {
    try {
      MountLogging.toJournal("distfs-mount");
      return "the log goes to the journal: journalctl -t distfs-mount";
    } catch (IOException e) {
      LOG.debug("there is no journal", e);
    }
    try {
      Path file = Files.createTempDirectory("distfs-mount-").resolve(unwritable.getFileName());
      MountLogging.toFile(file);
      return "the log is " + file;
    } catch (IOException | FsException e) {
      LOG.debug("there is no room for temporary files", e);
      return "logging stops once mounted; choose a writable file with --log-file";
    }
  }
}
