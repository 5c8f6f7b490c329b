package io.distfs.shared.message;

import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupNote;
import io.distfs.shared.store.BackupRecord;
import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.Store;
import java.util.List;

/** A change to the object stores. Internal. Immutable. */
public sealed interface StoreChange extends StorageChange {
  /**
   * Adds a store, or changes how it is reached. EEXIST for another bucket or prefix; ENOSPC beyond
   * {@link Store#COUNT_MAX}.
   *
   * @param key becomes the cluster key if there is none
   */
  record Put(Store store, ClusterKey key) implements StoreChange {}

  /** EBUSY while a setting, block or queued deletion uses it. */
  record Remove(StorageClass.InStore store) implements StoreChange {}

  /** From now on the objects of the former clusters are deleted like this one's. */
  record Adopt(StorageClass.InStore store) implements StoreChange {}

  /** Sets the store's stamp to the time of the entry: the bucket was found not to be ahead. */
  record Scrubbed(StorageClass.InStore store) implements StoreChange {}

  /** Takes objects off the queue of deletions. */
  record Dequeue(StorageClass.InStore store, List<Long> tickets) implements StoreChange {
    /** Most tickets. */
    public static final int TICKETS_MAX = 256;

    public Dequeue {
      tickets = List.copyOf(tickets);
    }
  }

  /** Records a finding about an object, if a row still references it. */
  record Mark(Location.Stored found) implements StoreChange {}

  /** An administrator has seen the cluster key, so backups may rely on it. */
  record KeyShown() implements StoreChange {}

  /** What {@code distfs backup} may ask for. */
  sealed interface OfBackups extends StoreChange {}

  /** Locks a store's backups until the session ends. EBUSY; ENOLCK if it has ended. */
  record LockBackups(StorageClass.InStore store, SessionId session) implements OfBackups {}

  /**
   * Adds or advances a record. ENOLCK without the lock; ENOSPC beyond {@link
   * BackupRecord#COUNT_MAX}.
   */
  record RecordBackup(BackupRecord backup, SessionId session) implements OfBackups {}

  /** Removes a record, if there is one. ENOLCK without the lock. */
  record DropBackup(StorageClass.InStore store, BackupId id, SessionId session)
      implements OfBackups {}

  /** Notes an event of those backups that have a record. From feature level 16. */
  record NoteBackups(BackupNote.Event event, List<BackupId> ids) implements OfBackups {
    /** Most backups. */
    public static final int IDS_MAX = 256;

    public NoteBackups {
      ids = List.copyOf(ids);
    }
  }

  /**
   * Changes the settings {@linkplain Setting#isOfBackups of backups}, which no session may. ENODEV
   * unless the store can be written. From feature level 16.
   */
  record ScheduleBackups(Mutation.ChangeSettings change) implements StoreChange {}

  /**
   * Gives a block the verified object of an adopted cluster as its location, unless its row has
   * changed since that version. From feature level 16.
   */
  record Relink(Location.Stored found, long version) implements StoreChange {}
}
