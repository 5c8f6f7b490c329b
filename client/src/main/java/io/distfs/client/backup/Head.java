package io.distfs.client.backup;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupNote;

/**
 * Describes a backup. Immutable.
 *
 * @param directory its path from the root of the filesystem, for people
 * @param snapshot empty for a temporary one
 * @param trees the number of tree objects; 0 unless the backup is finished
 * @param files entries other than directories
 * @param bytes the sizes of the regular files, each inode once
 * @param isPartial whether it lacks the data of files that could not be read
 */
public record Head(
    BackupId id,
    ByteString directory,
    ByteString snapshot,
    int trees,
    long files,
    long bytes,
    boolean isPartial) {
  /** Of a backup that lacks no file. */
  public Head(
      BackupId id, ByteString directory, ByteString snapshot, int trees, long files, long bytes) {
    this(id, directory, snapshot, trees, files, bytes, false);
  }

  /** Whether it can be restored. */
  public boolean isFinished() {
    return trees > 0;
  }

  /** Whether all of the snapshot was written. */
  public boolean isComplete() {
    return isFinished() && !isPartial;
  }

  Head with(int newTrees, Totals totals) {
    return new Head(id, directory, snapshot, newTrees, totals.files(), totals.bytes(), isPartial);
  }

  Head partialIf(boolean lacksFiles) {
    return new Head(id, directory, snapshot, trees, files, bytes, lacksFiles);
  }

  /** The object that has it, once it is finished. */
  ObjectName name() {
    return isPartial ? ObjectName.partialHead(id) : ObjectName.completeHead(id);
  }

  BackupNote.Event finishing() {
    return isPartial ? BackupNote.Event.FINISHED_IN_PART : BackupNote.Event.COMPLETED;
  }
}
