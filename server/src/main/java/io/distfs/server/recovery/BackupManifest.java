package io.distfs.server.recovery;

import io.distfs.server.cluster.FolderLayout;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.json.JsonFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/**
 * The contents of {@code backup.json}, which is written last and makes a directory a backup. Beside
 * it lie the small files of the data directory, and a checkpoint of the state in {@code meta/}.
 *
 * @param uuid of the server's data directory
 * @param index the backup has all changes up to this log entry, and perhaps some later ones
 * @param lastChange the time of that entry, in ISO 8601
 */
public record BackupManifest(
    int formatVersion, String cluster, int server, UUID uuid, long index, String lastChange) {
  static final int FORMAT_VERSION = 1;

  static Path file(Path backup) {
    return backup.resolve("backup.json");
  }

  /** What a server needs besides its state, to be itself again and to find its disks. */
  static List<Path> companions(FolderLayout layout) {
    return List.of(
        layout.key(),
        layout.neighbours(),
        layout.disks(),
        layout.runs(),
        layout.reclaimed(),
        layout.cluster(),
        layout.identity()); // last: it makes a data directory a formatted one
  }

  /** ENOENT for an incomplete backup, EPROTO for an unknown format. */
  static BackupManifest read(Path backup) {
    if (Files.notExists(file(backup))) {
      throw new FsException(
          Errno.ENOENT,
          backup + " has no backup.json: it is not a complete backup of 'distfs-server backup'");
    }
    BackupManifest manifest = JsonFile.read(file(backup), BackupManifest.class);
    if (manifest.formatVersion() != FORMAT_VERSION) {
      throw new FsException(
          Errno.EPROTO,
          "%s has format %d, this program reads %d"
              .formatted(file(backup), manifest.formatVersion(), FORMAT_VERSION));
    }
    return manifest;
  }
}
