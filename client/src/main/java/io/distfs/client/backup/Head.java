package io.distfs.client.backup;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.store.BackupId;

/**
 * Describes a backup. Immutable.
 *
 * @param directory its path from the root of the filesystem, for people
 * @param trees the number of tree objects; 0 unless the backup is complete
 * @param files entries other than directories
 * @param bytes the sizes of the regular files, each inode once
 */
public record Head(
    BackupId id, ByteString directory, ByteString snapshot, int trees, long files, long bytes) {
  /** Whether all of the snapshot was written. */
  public boolean isComplete() {
    return trees > 0;
  }

  Head with(int newTrees, Totals totals) {
    return new Head(id, directory, snapshot, newTrees, totals.files(), totals.bytes());
  }
}
