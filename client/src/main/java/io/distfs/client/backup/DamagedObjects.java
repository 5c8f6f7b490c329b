package io.distfs.client.backup;

import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupNote;
import java.util.List;

/** The damage that reading a backup has met. Not thread-safe. */
final class DamagedObjects implements AutoCloseable {
  private final Spool<ObjectName> names =
      new Spool<>(ItemCodec::writeObject, ItemCodec::readObject);
  private final DiskMap known = new DiskMap();
  private boolean isAny;

  /** A head or tree, which no later backup shares. */
  void addMetadata() {
    isAny = true;
  }

  /** A chunk that could not be fetched. One that was never stored is no damage. */
  void add(Item.Chunk chunk) {
    ObjectName object = chunk.range().object();
    if (!chunk.isUnreadable() && !known.contains(object.key())) {
      isAny = true;
      known.put(object.key(), 0);
      names.add(object);
    }
  }

  /**
   * Tells the cluster that made the backup, so that its health shows it and its next backup uploads
   * that data again.
   *
   * @param isExhaustive whether everything was read
   */
  void record(BackupStore store, BackupCatalog.Found backup, boolean isExhaustive) {
    BackupId id = backup.head().id();
    if ((isAny || isExhaustive)
        && store.state().finalIn(store.id()).stream().anyMatch(record -> record.id().equals(id))) {
      store.note(
          isAny ? BackupNote.Event.FOUND_DAMAGED : BackupNote.Event.FOUND_INTACT, List.of(id));
      try (Pipeline requests = new Pipeline()) {
        names.forEach(name -> requests.run(0, () -> backup.repository().markDamaged(name)));
        requests.drain();
      }
    }
  }

  @Override
  public void close() {
    names.close();
    known.close();
  }
}
