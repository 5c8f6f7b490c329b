package io.distfs.client.backup;

import io.distfs.client.backup.ObjectName.Kind;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.StoreChange;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupRecord;
import io.distfs.shared.store.BackupState;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Deletes backups, and then all objects that no other uses.
 *
 * <p>Objects are listed and records read before a commit that needs the lock. So a listed object
 * was written by an earlier holder, which can record nothing more, and later holders build only on
 * records. An unused object thus stays unused, however late its deletion arrives.
 */
public record BackupDeletion(BackupStore store, SessionId session) {
  /** Objects that fail to be deleted before the sweep gives up. */
  private static final int FAILURES_MAX = 8;

  /** In this order, so that a head which arrives late finds no trees, and counts as unfinished. */
  private static final List<Kind> SWEPT =
      List.of(Kind.TREES, Kind.CHUNKS, Kind.INDEXES, Kind.MANIFESTS, Kind.DAMAGED);

  private record Listed(Kind kind, ObjectName name) {
    static void write(WireWriter out, Listed object) {
      out.u8(SWEPT.indexOf(object.kind));
      ItemCodec.writeObject(out, object.name);
    }

    static Listed read(WireReader in) {
      return new Listed(SWEPT.get(in.u8()), ItemCodec.readObject(in));
    }
  }

  /** What the lock's holder has found. */
  private record Survey(
      Repository repository, Map<BackupId, Boolean> heads, Map<BackupId, Integer> recorded) {
    boolean has(BackupId id) {
      return heads.containsKey(id) || recorded.containsKey(id);
    }
  }

  /** Returns the number of deleted objects, without heads. After a failure it can be repeated. */
  public long run(List<BackupId> ids) {
    Survey survey = survey();
    for (BackupId id : ids) {
      if (!survey.has(id)) {
        throw new FsException(
            Errno.ENOENT,
            "this cluster has no backup %s in store %s, and deletes none of another cluster; see 'distfs backup list'"
                .formatted(id, store.id().name()));
      }
    }
    return delete(survey, ids, false);
  }

  /**
   * For a schedule. It also removes what interrupted deletions have left, of these or other
   * backups.
   */
  public long prune(List<BackupId> expired) {
    return delete(survey(), expired, true);
  }

  private Survey survey() {
    store.change(new StoreChange.LockBackups(store.id(), session));
    BackupState state = store.state();
    Repository repository = new Repository(store, state.cluster());
    Map<BackupId, Boolean> heads = repository.heads();
    Map<BackupId, Integer> recorded = new TreeMap<>();
    for (BackupRecord each : state.records()) {
      // Another store may be a second way to this bucket, and the listing may omit its backups.
      if (each.store().equals(store.id())
          || heads.containsKey(each.id())
          || repository.has(Kind.HEADS, ObjectName.firstHead(each.id()))) {
        recorded.put(each.id(), each.trees());
      }
    }
    return new Survey(repository, heads, recorded);
  }

  private long delete(Survey survey, List<BackupId> ids, boolean removesLeftovers) {
    Repository repository = survey.repository;
    Set<BackupId> unrecorded = new TreeSet<>(survey.heads.keySet());
    try (var listed = new Spool<Listed>(Listed::write, Listed::read);
        var used = new DiskMap()) {
      for (Kind kind : SWEPT) {
        repository.list(
            kind,
            (name, _) -> {
              listed.add(new Listed(kind, name));
              if (kind == Kind.TREES) {
                unrecorded.add(name.backup());
              }
            });
      }
      withdraw(repository, ids);
      Map<BackupId, Integer> kept = new TreeMap<>(survey.recorded);
      unrecorded.removeAll(kept.keySet());
      ids.forEach(kept::remove);
      ids.forEach(unrecorded::remove);
      unrecorded.forEach(
          other -> treesOf(repository, other).ifPresent(trees -> kept.put(other, trees)));
      kept.forEach((other, trees) -> mark(repository, other, trees, used));
      long deleted = sweep(repository, listed, object -> isUsed(object, kept, used));
      Stream.concat(
              ids.stream(),
              unrecorded.stream().filter(other -> removesLeftovers && !kept.containsKey(other)))
          .forEach(id -> repository.delete(Kind.HEADS, ObjectName.firstHead(id)));
      return deleted;
    }
  }

  /** Before the others are read, or two damaged backups would block each other's deletion. */
  private void withdraw(Repository repository, List<BackupId> ids) {
    for (BackupId id : ids) {
      ObjectName.lastHeads(id).forEach(head -> repository.delete(Kind.HEADS, head));
      store.change(new StoreChange.DropBackup(store.id(), id, session));
      // Its paused creator may have written the head just now, and still found the record.
      ObjectName.lastHeads(id).forEach(head -> repository.delete(Kind.HEADS, head));
    }
    if (ids.isEmpty()) { // an ended session cannot lock again, so this too proves the lock
      store.change(new StoreChange.LockBackups(store.id(), session));
    }
  }

  /** Of a backup without a record; empty if it is unfinished. No listing is evidence of that. */
  private static Optional<Integer> treesOf(Repository repository, BackupId backup) {
    Optional<Integer> trees = repository.lastHead(backup).map(Head::trees);
    if (trees.isEmpty()
        && ObjectName.lastHeads(backup).stream()
            .anyMatch(head -> repository.has(Kind.HEADS, head))) {
      throw unreadable(backup);
    }
    return trees;
  }

  private static void mark(Repository repository, BackupId backup, int trees, DiskMap used) {
    boolean isWhole =
        Manifest.forEach(
            repository,
            backup,
            trees,
            entry -> {
              if (entry.kind() == Kind.CHUNKS) {
                used.put(entry.name().key(), 0);
              }
            });
    if (!isWhole) {
      throw unreadable(backup);
    }
  }

  private static boolean isUsed(Listed object, Map<BackupId, Integer> kept, DiskMap used) {
    ObjectName name = object.name;
    return switch (object.kind) {
      case TREES -> name.number() < kept.getOrDefault(name.backup(), 0);
      case CHUNKS, DAMAGED -> used.contains(name.key());
      case HEADS, INDEXES, MANIFESTS -> kept.containsKey(name.backup());
    };
  }

  private static FsException unreadable(BackupId other) {
    return new FsException(
        Errno.EIO,
        "no space was freed, because the head or tree of backup "
            + other
            + " is missing or damaged; verify or delete that backup, then repeat this command");
  }

  /** An object that fails holds up no other. */
  private static long sweep(
      Repository repository, Iterable<Listed> listed, Predicate<Listed> isUsed) {
    long count = 0;
    List<FsException> failures = new ArrayList<>();
    try (Pipeline requests = new Pipeline()) {
      Kind kind = SWEPT.getFirst();
      for (Listed object : listed) {
        if (object.kind != kind) {
          requests.drain();
          kind = object.kind;
        }
        if (failures.size() < FAILURES_MAX && !isUsed.test(object)) {
          requests.submit(
              0,
              () -> failureToDelete(repository, object),
              failure -> failure.ifPresent(failures::add));
          count++;
        }
      }
      requests.drain();
    }
    if (!failures.isEmpty()) {
      throw failures.getFirst();
    }
    return count;
  }

  private static Optional<FsException> failureToDelete(Repository repository, Listed object) {
    try {
      repository.delete(object.kind, object.name);
      return Optional.empty();
    } catch (FsException e) {
      return Optional.of(e);
    }
  }
}
