package io.distfs.server.recovery;

import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.cluster.Formatter;
import io.distfs.server.cluster.NextFolder;
import io.distfs.server.store.Checkpoints;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.file.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Puts a {@link Backup} into a data directory that has lost its metadata. No block is touched, and
 * the result has no log: it starts only after {@link Recovery#asNewCluster}. Stateless.
 */
public final class Restore {
  private Restore() {}

  /**
   * Verifies and installs a backup. After an interruption it can be repeated.
   *
   * @throws FsException ENOTEMPTY if the directory still has metadata; EINVAL if it is another
   *     server's; EBUSY if the server runs; EIO if the backup is damaged
   */
  public static BackupManifest into(Path data, Path backup) {
    BackupManifest manifest = BackupManifest.read(backup);
    FolderLayout from = new FolderLayout(backup);
    FolderLayout to = new FolderLayout(data);
    requireNoMetadata(to);
    Checkpoints.verify(from.meta(), () -> false);
    try {
      if (!DataFolder.isFormatted(data)) {
        Formatter.prepareForRestore(data);
        copyMissing(from, to);
      }
      try (DataFolder folder = DataFolder.open(data, DataFolder.Purpose.RECOVER)) {
        requireSameServer(folder, manifest);
        copyMissing(from, to);
        folder.begin(); // so that it never starts with an empty log
        NextFolder next = NextFolder.of(folder);
        Checkpoints.install(from.meta(), Files.createDirectory(next.layout().meta()));
        next.commit(
            Formatter.readCluster(from.cluster()),
            Formatter.readLevel(from.cluster()),
            folder.self());
      }
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "cannot restore into " + data + ": " + Reasons.of(e), e);
    }
    return manifest;
  }

  private static void requireNoMetadata(FolderLayout layout) {
    if (Files.exists(layout.meta()) || Files.exists(layout.raft())) {
      throw new FsException(
          Errno.ENOTEMPTY,
          layout.root() + " still has metadata: stop the server, and move meta/ and raft/ away");
    }
  }

  private static void requireSameServer(DataFolder folder, BackupManifest manifest) {
    if (!folder.self().uuid().equals(manifest.uuid())) {
      throw new FsException(
          Errno.EINVAL,
          ("%s belongs to another server than the backup, which is of server %d of cluster %s:"
                  + " use this server's backup, or an empty data directory")
              .formatted(folder.layout().root(), manifest.server(), manifest.cluster()));
    }
  }

  /** Those that the data directory still has are newer. */
  private static void copyMissing(FolderLayout from, FolderLayout to) throws IOException {
    for (Path file : BackupManifest.companions(from)) {
      Path target = to.root().resolve(file.getFileName());
      if (Files.exists(file) && Files.notExists(target)) {
        DurableFile.replace(target, Files.readAllBytes(file));
        Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("rw-------"));
      }
    }
  }
}
