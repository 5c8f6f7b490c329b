package io.distfs.shared.store;

import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.InodeId;

/**
 * What the replicated state knows of a backup, so that no deletion relies on a listing. Immutable.
 *
 * @param trees so many of its tree objects are in the store, with all that they reference
 * @param isFinal there are no further ones; only then may a complete head be written
 */
public record BackupRecord(
    StorageClass.InStore store, BackupId id, InodeId directory, int trees, boolean isFinal) {
  /** In all stores together. */
  public static final int COUNT_MAX = 16_384;
}
