package io.distfs.shared.store;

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
}
