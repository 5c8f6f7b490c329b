package io.distfs.client.backup;

import io.distfs.client.backup.ObjectName.Kind;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.ObjectRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** Finds the backups of all clusters in a store, from its objects alone. */
public record BackupCatalog(BackupBucket store) {
  /**
   * The backups that the key opens, oldest first, and the number of others.
   *
   * @param unflushed the mounts whose latest changes a backup may lack, if there are any
   */
  public record Listing(
      List<Head> heads, int unopened, Map<BackupId, List<AwaitedMount>> unflushed) {}

  /** A backup with its last head, or with a stand-in for a damaged one. */
  record Found(Repository repository, Head head, boolean isHeadDamaged) {}

  /** A backup counts as finished only with all its tree objects, which a deletion removes first. */
  public Listing list() {
    List<Optional<Head>> heads = new ArrayList<>();
    Map<BackupId, List<AwaitedMount>> unflushed = new HashMap<>();
    try (Pipeline requests = new Pipeline()) {
      for (Repository repository : Repository.allIn(store)) {
        Set<BackupId> ids = repository.heads().keySet();
        Map<BackupId, Integer> trees = new HashMap<>();
        repository.list(Kind.TREES, (name, _) -> trees.merge(name.backup(), 1, Integer::sum));
        ids.forEach(
            id ->
                requests.submit(
                    0, () -> describe(repository, id, trees.getOrDefault(id, 0)), heads::add));
        repository.list(
            Kind.MANIFESTS,
            (name, _) -> {
              BackupId id = name.backup();
              if (name.equals(ObjectName.unflushedMounts(id))) {
                requests.submit(
                    0, () -> repository.unflushed(id), mounts -> unflushed.put(id, mounts));
              }
            });
      }
      requests.drain();
    }
    List<Head> opened =
        heads.stream().flatMap(Optional::stream).sorted(Comparator.comparing(Head::id)).toList();
    return new Listing(opened, heads.size() - opened.size(), unflushed);
  }

  private static Optional<Head> describe(Repository repository, BackupId id, int trees) {
    return repository
        .lastHead(id)
        .map(head -> head.trees() <= trees ? head : head.with(0, Totals.NONE))
        .or(() -> repository.head(ObjectName.firstHead(id)));
  }

  Found find(BackupId id) {
    for (Repository repository : Repository.allIn(store)) {
      boolean isDamaged = false;
      for (ObjectName name : ObjectName.lastHeads(id)) {
        BackupBucket.Content last = store.read(repository.path(Kind.HEADS, name));
        if (last.isIntact()) {
          return new Found(repository, Repository.decodeHead(name, last.bytes().asBuffer()), false);
        }
        isDamaged |= last.finding() == ObjectRequest.Finding.DAMAGED;
      }
      Optional<Head> first = repository.head(ObjectName.firstHead(id));
      if (isDamaged) {
        return standIn(
            repository,
            first.orElseThrow(
                () ->
                    new FsException(
                        Errno.EACCES,
                        "the key does not open backup %s, or its heads are damaged; give the key of cluster %s with --key-file"
                            .formatted(id, repository.cluster()))));
      }
      if (first.isPresent()) {
        throw new FsException(
            Errno.EINVAL,
            "backup " + id + " is incomplete; repeat 'distfs backup create', or delete it");
      }
    }
    throw new FsException(
        Errno.ENOENT, "%s has no backup %s; see 'distfs backup list'".formatted(store.label(), id));
  }

  /** Even a damaged head proves that all tree objects were written. */
  private static Found standIn(Repository repository, Head first) {
    AtomicInteger last = new AtomicInteger();
    repository.list(
        Kind.TREES,
        (name, _) -> {
          if (name.backup().equals(first.id())) {
            last.accumulateAndGet(name.number(), Math::max);
          }
        });
    return new Found(repository, first.with(last.get() + 1, Totals.NONE), true);
  }
}
