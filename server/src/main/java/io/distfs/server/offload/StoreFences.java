package io.distfs.server.offload;

import io.distfs.rules.row.StoreRecord;
import io.distfs.rules.row.StoreTable;
import io.distfs.server.leader.LeaderContext;
import io.distfs.server.raft.RaftMember;
import io.distfs.server.task.Cancellation;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.message.Command;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.store.Store;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps metadata that is older than a bucket, as in a restored image of a server, from changing
 * that bucket. Design: {@code docs/internals/deletions.md}. Thread-safe; each store has a thread,
 * so a wait for one can be cancelled, and holds up no other.
 */
public final class StoreFences implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StoreFences.class);

  /** Spares a sweep, a backup or a migration the requests for each of its objects. */
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long STOP_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

  private final LeaderContext cluster;
  private final RaftMember raft;
  private final Buckets buckets;
  private final ChangeWatch changes = new ChangeWatch();
  private final Map<StorageClass.InStore, FenceWorker> workers = new ConcurrentHashMap<>();

  /** Over these parts, which stay the caller's. */
  public StoreFences(LeaderContext cluster, RaftMember raft, Buckets buckets) {
    this.cluster = cluster;
    this.raft = raft;
    this.buckets = buckets;
  }

  /** Called for each log entry, on the thread that applies it. */
  public void noteApplied(List<Command> commands) {
    changes.noteApplied(cluster.state().appliedIndex(), commands);
  }

  FenceWorker of(StorageClass.InStore store) {
    return workers.computeIfAbsent(
        store, _ -> new FenceWorker(new StoreFence(cluster, raft, buckets, store), changes, store));
  }

  /**
   * To be called before each deletion, on any server. EPERM if the cluster is behind; the store's
   * error if that cannot be checked. It writes nothing, so a full bucket can be emptied.
   */
  void requireCurrent(StorageClass.InStore store) {
    boolean _ = cluster.cancellation().await(of(store).requireCurrent(FRESH_NANOS));
  }

  /** Before the leader orders uploads: exposes the images from before them. Errors as above. */
  public void beforeUploads(StorageClass.InStore store) {
    StoreFence fence = of(store).fence;
    if (!fence.hasWrittenWithin(FRESH_NANOS)) {
      record(store);
    }
    fence.requireNotBehind();
  }

  /** Returns when the bucket records all that was committed before the call. Errors as above. */
  public void record(StorageClass.InStore store) {
    run(store, StoreFence::advance);
  }

  <T> T call(StorageClass.InStore store, Function<StoreFence, T> work) {
    return cluster.await(of(store).submit(work));
  }

  void run(StorageClass.InStore store, Consumer<StoreFence> work) {
    boolean _ = call(store, returning(work));
  }

  private static Function<StoreFence, Boolean> returning(Consumer<StoreFence> work) {
    return fence -> {
      work.accept(fence);
      return true;
    };
  }

  /**
   * Before an orderly stop: exposes every image from this run, unless the run has changed nothing.
   * Waits a few seconds at most.
   */
  public void recordLast() {
    if (!raft.isLeader() || changes.changeIndex() <= raft.logEndAtStart()) {
      return;
    }
    long endNanos = Scheduler.current().nanos() + STOP_NANOS_MAX;
    List<CompletableFuture<Boolean>> records =
        cluster.read(state -> new StoreTable(state).all()).stream()
            .map(StoreRecord::store)
            .map(Store::id)
            .map(this::of)
            .filter(worker -> worker.fence.cause() == null)
            .map(worker -> worker.submit(returning(StoreFence::advance)))
            .toList();
    for (CompletableFuture<Boolean> record : records) {
      try {
        boolean _ = Cancellation.await(record, () -> requireBefore(endNanos));
      } catch (FsException e) {
        LOG.warn("a store does not record the last changes: {}", Reasons.of(e));
      }
    }
  }

  private static void requireBefore(long endNanos) {
    if (Scheduler.current().nanos() - endNanos > 0) {
      throw new FsException(Errno.ETIMEDOUT, "it has not responded in time");
    }
  }

  /** Discards what holds for one term only. */
  void reset() {
    workers.values().forEach(FenceWorker::reset);
  }

  /** Releases what belongs to stores that were removed. */
  public void retain(Collection<StorageClass.InStore> stores) {
    workers.keySet().stream().filter(store -> !stores.contains(store)).toList().forEach(this::drop);
  }

  void drop(StorageClass.InStore store) {
    Optional.ofNullable(workers.remove(store)).ifPresent(FenceWorker::retire);
  }

  @Override
  public void close() {
    workers.values().forEach(FenceWorker::close);
  }
}
