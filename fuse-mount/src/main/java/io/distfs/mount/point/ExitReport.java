package io.distfs.mount.point;

import io.distfs.shared.error.FsException;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.libc.FileDescriptors;
import io.distfs.shared.libc.LibC;
import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file by which umount.fuse.distfs waits for a mount's process and learns whether it saved
 * everything. Immutable.
 *
 * <p>The file is named by the mount's device number. The process holds an flock(2) on it until it
 * exits, and before that writes either the line {@code saved} or one line per loss. The helper
 * opens the file before it unmounts, so it can still read it once it is removed.
 */
public final class ExitReport {
  private static final Logger LOG = LoggerFactory.getLogger(ExitReport.class);
  private static final int LOCK_EX = 2;

  private final Path file;

  /** Leads to this process's file even after a later mount has reused the device number. */
  private final Path opened;

  private ExitReport(Path file, int descriptor) {
    this.file = file;
    this.opened = ProcessFiles.SELF.descriptor(descriptor);
  }

  /** Creates and locks the file; null if there is no writable runtime directory. */
  public static @Nullable ExitReport create(String device) {
    Path runtime = Path.of(Unmounter.isRoot() ? "/run" : "/run/user/" + Accounts.own());
    Path file = runtime.resolve("distfs-mount").resolve(device);
    try {
      Files.createDirectories(
          file.getParent(),
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      Files.deleteIfExists(file);
      int descriptor = FileDescriptors.open(Files.createFile(file));
      LibC.FLOCK.call(descriptor, LOCK_EX);
      return new ExitReport(file, descriptor);
    } catch (IOException | FsException e) {
      LOG.info("umount will flush, but not wait for this process: {}", e.toString());
      return null;
    }
  }

  /** Tells the helper, by a new mtime, that a flush would wait for servers and send nothing. */
  public void markClean() {
    try {
      Files.setLastModifiedTime(opened, FileTime.from(Instant.now()));
    } catch (IOException e) {
      LOG.debug("umount will wait for the servers: {} cannot be touched", file, e);
    }
  }

  /** Records the result of the final flush and removes the file. */
  public void finish(List<String> unsaved) {
    try {
      Files.write(opened, unsaved.isEmpty() ? List.of("saved") : unsaved);
      if (Files.exists(file) && Files.isSameFile(file, opened)) {
        Files.delete(file);
      }
    } catch (IOException e) {
      LOG.warn("the result for umount cannot be written to {}", file, e);
    }
  }
}
