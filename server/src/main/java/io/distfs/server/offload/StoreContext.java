package io.distfs.server.offload;

import io.distfs.rules.row.StoreTable;
import io.distfs.server.leader.LeaderContext;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ObjectId;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.StoreChange;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the leader's work on stores needs. Thread-safe. */
public record StoreContext(LeaderContext cluster, Buckets buckets, StoreFences fences) {
  private static final Logger LOG = LoggerFactory.getLogger(StoreContext.class);

  /** Leaves most of a store's requests to readers. */
  private static final int PARALLEL_MAX = 4;

  private static final int DELETIONS_PER_CHECK = 256;

  /** Reads one view of the state. */
  public <T> T table(Function<StoreTable, T> reading) {
    return cluster.read(state -> reading.apply(new StoreTable(state)));
  }

  /** ENODEV if there is no such store. */
  public Bucket bucket(StorageClass.InStore store) {
    return buckets.of(table(table -> table.require(store)).store());
  }

  /** Throws a refusal. */
  public void commit(StoreChange change) {
    Result _ =
        cluster.commit(
            new Mutation.Storage(change),
            errno ->
                new FsException(
                    errno,
                    "the stores have changed meanwhile (" + errno + "); see 'distfs stores'"));
  }

  /** Runs a few requests at a time, and throws the first failure. */
  public <T> void forEach(StorageClass.InStore store, List<T> items, Consumer<T> request) {
    Queue<CompletableFuture<T>> running = new ArrayDeque<>();
    for (T item : items) {
      if (running.size() == PARALLEL_MAX) {
        T _ = cluster.await(running.remove());
      }
      cluster.requireActive();
      running.add(
          CompletableFuture.completedFuture(item)
              .whenCompleteAsync((_, _) -> request.accept(item), buckets.pool(store)));
    }
    running.forEach(cluster::await);
  }

  /**
   * Works off the deletions that were queued up to a time, and returns how many objects it has
   * deleted.
   */
  long deleteQueued(StorageClass.InStore store, long untilSeconds) {
    return dequeue(store, untilSeconds, objects -> delete(store, objects, "freed"));
  }

  /**
   * The only way in which the objects of blocks are deleted. EPERM if the cluster is behind.
   *
   * @param kind of the objects, for the log
   */
  void delete(StorageClass.InStore store, List<ObjectId> objects, String kind) {
    Queue<String> deleted = new ConcurrentLinkedQueue<>();
    try {
      for (int from = 0; from < objects.size(); from += DELETIONS_PER_CHECK) {
        fences.requireCurrent(store);
        Bucket bucket = bucket(store);
        forEach(
            store,
            objects.subList(from, Math.min(objects.size(), from + DELETIONS_PER_CHECK)),
            object -> {
              bucket.delete(object.name());
              deleted.add(object.name());
            });
      }
    } finally {
      if (!deleted.isEmpty()) {
        LOG.info(
            "deleted {} {} objects in store {}: {}",
            deleted.size(),
            kind,
            store.name(),
            String.join(" ", deleted));
      }
    }
  }

  /**
   * The objects of a former cluster only leave the queue: after an adoption the scrub finds them.
   */
  long dequeue(StorageClass.InStore store, long untilSeconds, Consumer<List<ObjectId>> deletion) {
    long count = 0;
    List<StoreTable.Deletion> page = queued(store, 0);
    while (!page.isEmpty()) {
      List<ObjectId> due =
          page.stream()
              .filter(row -> row.sinceSeconds() <= untilSeconds)
              .map(StoreTable.Deletion::object)
              .toList();
      if (!due.isEmpty()) {
        List<ObjectId> own =
            table(
                table ->
                    due.stream().filter(object -> table.owns(store, object.cluster())).toList());
        deletion.accept(own);
        commit(new StoreChange.Dequeue(store, due.stream().map(ObjectId::ticket).toList()));
        count += own.size();
      }
      page = queued(store, page.getLast().object().ticket());
    }
    return count;
  }

  private List<StoreTable.Deletion> queued(StorageClass.InStore store, long after) {
    cluster.requireActive();
    return table(table -> table.deletions(store, after, StoreChange.Dequeue.TICKETS_MAX));
  }
}
