package io.distfs.server.recovery;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.cluster.DataFolder;
import io.distfs.server.cluster.FolderLayout;
import io.distfs.server.metadata.MetadataState;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.file.DirectoryTree;
import io.distfs.shared.json.JsonFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/**
 * The running server's part of a backup: a checkpoint of hard links inside the data directory,
 * since the service may write nowhere else. {@link Backup} copies and deletes it. Thread-safe.
 */
public record BackupService(DataFolder folder, MetadataState state) {
  /** A command opens and deletes its checkpoint at once, unless it is killed. */
  private static final Duration ABANDONED_AFTER = Duration.ofMinutes(10);

  static final String PREFIX = "checkpoint-";

  /** {@code BACKUP}: makes a checkpoint, and returns the name of its directory. */
  public String checkpoint() {
    FolderLayout layout = folder.layout();
    try {
      FolderLayout draft = new FolderLayout(Files.createTempDirectory(layout.root(), PREFIX));
      BackupManifest manifest = manifest();
      state.saveSnapshot(Files.createDirectory(draft.meta()));
      // After the state: 'reclaimed' must cover the deletions that were done by then.
      for (Path file : BackupManifest.companions(layout)) {
        if (Files.exists(file)) {
          Files.copy(file, draft.root().resolve(file.getFileName()));
        }
      }
      JsonFile.write(BackupManifest.file(draft.root()), manifest);
      return draft.root().getFileName().toString();
    } catch (IOException e) {
      throw new FsException(
          Errno.EIO, "cannot make a checkpoint in " + layout.root() + ": " + Reasons.of(e), e);
    }
  }

  private BackupManifest manifest() {
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      StateFacts facts = new StateFacts(snapshot);
      return new BackupManifest(
          BackupManifest.FORMAT_VERSION,
          folder.map().cluster().toString(),
          folder.self().id().value(),
          folder.self().uuid(),
          facts.appliedIndex(),
          Instant.ofEpochSecond(facts.lastTime().seconds()).toString());
    }
  }

  /** Deletes abandoned checkpoints, whose links keep old tables on the disk. */
  public void deleteAbandoned() {
    Instant limit = Instant.now().minus(ABANDONED_AFTER);
    try (DirectoryStream<Path> all =
        Files.newDirectoryStream(folder.layout().root(), PREFIX + "[0-9]*")) {
      for (Path checkpoint : all) {
        if (Files.getLastModifiedTime(checkpoint).toInstant().isBefore(limit)) {
          DirectoryTree.delete(checkpoint);
        }
      }
    } catch (IOException e) {
      throw new FsException(Errno.EIO, "cannot delete an old checkpoint: " + Reasons.of(e), e);
    }
  }
}
