package io.distfs.client.backup;

import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupNote;
import io.distfs.shared.store.BackupState;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** A bucket that the cluster has as a store, and the cluster's records of the backups in it. */
public interface BackupStore extends BackupBucket {
  /** Its name. */
  StorageClass.InStore id();

  @Override
  default String label() {
    return "store " + id().name();
  }

  /** Includes every change that was acknowledged before the call. */
  BackupState state();

  /** As current as {@link #state}. */
  List<BackupNote> notes();

  /** Commits a change. */
  void change(StoreChange.OfBackups change);

  /** Notes an event of any number of backups. */
  default void note(BackupNote.Event event, List<BackupId> ids) {
    for (int from = 0; from < ids.size(); from += StoreChange.NoteBackups.IDS_MAX) {
      change(
          new StoreChange.NoteBackups(
              event,
              ids.subList(from, Math.min(ids.size(), from + StoreChange.NoteBackups.IDS_MAX))));
    }
  }

  /** The backups with a fact. */
  default Set<BackupId> noted(BackupNote.Fact fact) {
    return notes().stream()
        .filter(note -> note.has(fact))
        .map(BackupNote::id)
        .collect(Collectors.toSet());
  }
}
