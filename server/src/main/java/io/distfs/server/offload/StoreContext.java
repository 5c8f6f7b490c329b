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
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the leader's work on stores needs. Thread-safe. */
public record StoreContext(LeaderContext cluster, Buckets buckets, StoreFences fences) {
  private static final Logger LOG = LoggerFactory.getLogger(StoreContext.class);

  /** Leaves most of a store's requests to readers. */
  private static final int PARALLEL_MAX = 4;

  private static final int DELETIONS_PER_CHECK = 256;

  /** More are taken for a store that refuses all deletions. */
  private static final int FAILURES_IN_A_ROW_MAX = 32;

  /** Reads one view of the state. */
  public <T> T table(Function<StoreTable, T> reading) {
    return cluster.read(state -> reading.apply(new StoreTable(state)));
  }

  /** ENODEV if there is no such store. */
  public Bucket bucket(StorageClass.InStore store) {
    return buckets.of(table(table -> table.require(store)).store());
  }

  /** EPERM if the cluster is behind the store. */
  public void requireCurrent(StorageClass.InStore store) {
    fences.requireCurrent(store);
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
   * deleted. An object that fails stays queued, and its failure is thrown at the end.
   */
  long deleteQueued(StorageClass.InStore store, long untilSeconds) {
    AtomicReference<@Nullable FsException> failure = new AtomicReference<>();
    long count =
        dequeue(
            store,
            untilSeconds,
            objects -> {
              Map<ObjectId, FsException> failed = delete(store, objects, "freed");
              failed.values().forEach(failure::set);
              return failed.keySet();
            });
    FsException last = failure.get();
    if (last != null) {
      throw last;
    }
    return count;
  }

  /**
   * The only way in which the objects of blocks are deleted. EPERM if the cluster is behind.
   *
   * @param kind of the objects, for the log
   * @return those that a store which responds has failed to delete
   */
  Map<ObjectId, FsException> delete(
      StorageClass.InStore store, List<ObjectId> objects, String kind) {
    Queue<String> deleted = new ConcurrentLinkedQueue<>();
    Map<ObjectId, FsException> failed = new ConcurrentHashMap<>();
    AtomicInteger failedInARow = new AtomicInteger();
    try {
      for (int from = 0; from < objects.size(); from += DELETIONS_PER_CHECK) {
        fences.requireCurrent(store);
        Bucket bucket = bucket(store);
        forEach(
            store,
            objects.subList(from, Math.min(objects.size(), from + DELETIONS_PER_CHECK)),
            object -> {
              try {
                bucket.delete(object.name());
                deleted.add(object.name());
                failedInARow.set(0);
              } catch (FsException e) {
                if (failedInARow.incrementAndGet() > FAILURES_IN_A_ROW_MAX) {
                  throw e;
                }
                bucket.ping();
                LOG.warn("{}", e.detail());
                failed.put(object, e);
              }
            });
      }
      return failed;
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
   *
   * @param deletion returns the objects that are to stay queued
   */
  long dequeue(
      StorageClass.InStore store,
      long untilSeconds,
      Function<List<ObjectId>, Set<ObjectId>> deletion) {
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
        Set<ObjectId> staying = deletion.apply(own);
        if (staying.size() < due.size()) {
          commit(
              new StoreChange.Dequeue(
                  store,
                  due.stream()
                      .filter(object -> !staying.contains(object))
                      .map(ObjectId::ticket)
                      .toList()));
        }
        count += own.size() - staying.size();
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
