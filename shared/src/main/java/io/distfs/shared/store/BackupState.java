package io.distfs.shared.store;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.ClusterId;
import java.util.List;

/**
 * The leader's view of the backups, as of a log index. Immutable.
 *
 * @param records of all stores, oldest first
 */
public record BackupState(
    ClusterId cluster, long index, boolean wasKeyShown, List<BackupRecord> records) {
  public BackupState {
    records = List.copyOf(records);
  }

  /** The records of a store whose trees are all written. */
  public List<BackupRecord> finalIn(StorageClass.InStore store) {
    return records.stream()
        .filter(record -> record.isFinal() && record.store().equals(store))
        .toList();
  }

  /** EPERM with the remedy unless an administrator has seen the key. */
  public void requireKeyShown() {
    if (!wasKeyShown) {
      throw new FsException(
          Errno.EPERM,
          "a backup is useless without the cluster key; run 'distfs stores key' first, and keep its output outside the cluster");
    }
  }
}
