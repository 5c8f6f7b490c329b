package io.distfs.client.backup;

import io.distfs.client.backup.ObjectName.Kind;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupRecord;
import io.distfs.shared.store.BackupState;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Deletes a backup, and then all objects that no other uses.
 *
 * <p>Objects are listed and records read before a commit that needs the lock. So a listed object
 * was written by an earlier holder, which can record nothing more, and later holders build only on
 * records. An unused object thus stays unused, however late its deletion arrives.
 */
public record BackupDeletion(BackupStore store, SessionId session) {
  /** Returns the number of deleted tree and chunk objects. After a failure it can be repeated. */
  public long run(BackupId id) {
    store.change(new StoreChange.LockBackups(store.id(), session));
    BackupState state = store.state();
    Repository repository = new Repository(store, state.cluster());
    Map<BackupId, Boolean> heads = repository.heads();
    Map<BackupId, Integer> kept = new TreeMap<>();
    for (BackupRecord each : state.records()) {
      // Another store may be a second way to this bucket, and the listing may omit its backups.
      if (each.store().equals(store.id())
          || heads.containsKey(each.id())
          || repository.has(Kind.HEADS, ObjectName.firstHead(each.id()))) {
        kept.put(each.id(), each.trees());
      }
    }
    if (!heads.containsKey(id) && !kept.containsKey(id)) {
      throw new FsException(
          Errno.ENOENT,
          "this cluster has no backup %s in store %s, and deletes none of another cluster; see 'distfs backup list'"
              .formatted(id, store.id().name()));
    }
    heads.remove(id);
    kept.remove(id);
    try (var trees = new Spool<ObjectName>(ItemCodec::writeObject, ItemCodec::readObject);
        var chunks = new Spool<ObjectName>(ItemCodec::writeObject, ItemCodec::readObject);
        var used = new DiskMap()) {
      repository.list(Kind.TREES, (name, _) -> trees.add(name));
      repository.list(Kind.CHUNKS, (name, _) -> chunks.add(name));
      withdraw(repository, id);
      heads.forEach(
          (other, isComplete) -> {
            if (isComplete) {
              kept.put(
                  other,
                  repository
                      .head(ObjectName.completeHead(other))
                      .orElseThrow(() -> unreadable(other))
                      .trees());
            }
          });
      kept.forEach((other, count) -> mark(repository, other, count, used));
      long deleted =
          sweep(
              repository,
              Kind.TREES,
              trees,
              name -> name.number() < kept.getOrDefault(name.backup(), 0));
      deleted += sweep(repository, Kind.CHUNKS, chunks, name -> used.contains(name.key()));
      repository.delete(Kind.HEADS, ObjectName.firstHead(id));
      return deleted;
    }
  }

  /** Before the others are read, or two damaged backups would block each other's deletion. */
  private void withdraw(Repository repository, BackupId id) {
    repository.delete(Kind.HEADS, ObjectName.completeHead(id));
    store.change(new StoreChange.DropBackup(store.id(), id, session));
    // Its paused creator may have written the head just now, and still found the record.
    repository.delete(Kind.HEADS, ObjectName.completeHead(id));
  }

  private static void mark(Repository repository, BackupId backup, int trees, DiskMap used) {
    for (int number = 0; number < trees; number++) {
      Set<ObjectName> objects = new HashSet<>();
      for (Item item :
          repository.tree(new ObjectName(backup, number)).orElseThrow(() -> unreadable(backup))) {
        if (item instanceof Item.Chunk chunk && objects.add(chunk.range().object())) {
          used.put(chunk.range().object().key(), 0);
        }
      }
    }
  }

  private static FsException unreadable(BackupId other) {
    return new FsException(
        Errno.EIO,
        "no space was freed, because the head or tree of backup "
            + other
            + " is missing or damaged; verify or delete that backup, then repeat this command");
  }

  private static long sweep(
      Repository repository, Kind kind, Iterable<ObjectName> listed, Predicate<ObjectName> isUsed) {
    long count = 0;
    try (Pipeline requests = new Pipeline()) {
      for (ObjectName name : listed) {
        if (!isUsed.test(name)) {
          requests.run(0, () -> repository.delete(kind, name));
          count++;
        }
      }
      requests.drain();
    }
    return count;
  }
}
