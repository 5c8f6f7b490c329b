package io.distfs.server.offload;

import io.distfs.server.object.ObjectStore;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.metrics.MeasuredPool;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import io.distfs.shared.store.Store;
import io.distfs.shared.store.StoreAccess;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import java.util.stream.Stream;

/** This server's clients and threads for the stores, made at their first use. Thread-safe. */
public final class Buckets implements AutoCloseable {
  private static final int QUEUED_MAX = 1024;

  private final Function<StoreAccess, ObjectStore> connector;
  private final Map<StorageClass.InStore, Bucket> buckets = new ConcurrentHashMap<>();
  private final Map<StorageClass.InStore, ExecutorService> pools = new ConcurrentHashMap<>();

  /** With what makes a client. */
  public Buckets(Function<StoreAccess, ObjectStore> connector) {
    this.connector = connector;
  }

  /**
   * The shared client. One with older settings is left to its running requests: it holds no thread
   * or connection.
   */
  public Bucket of(Store store) {
    return Objects.requireNonNull(
        buckets.compute(
            store.id(),
            (_, known) -> known != null && known.store().equals(store) ? known : connect(store)));
  }

  /** A client that the caller closes. */
  Bucket connect(Store store) {
    return new Bucket(store, connector.apply(store.access()));
  }

  /** For work that waits for one store, so that its outage holds up nothing else. */
  public Executor pool(StorageClass.InStore store) {
    return pools.computeIfAbsent(
        store,
        _ ->
            new MeasuredPool(
                Bucket.REQUESTS_MAX,
                new ArrayBlockingQueue<>(QUEUED_MAX),
                Scheduler.current()
                    .threads(ThreadKind.DAEMON, "distfs-store-" + store.name() + "-")));
  }

  /** Releases what belongs to stores that were removed. */
  public void retain(Collection<StorageClass.InStore> stores) {
    for (StorageClass.InStore store :
        Stream.concat(buckets.keySet().stream(), pools.keySet().stream()).toList()) {
      if (!stores.contains(store)) {
        Optional.ofNullable(pools.remove(store)).ifPresent(ExecutorService::shutdown);
        Optional.ofNullable(buckets.remove(store)).ifPresent(Bucket::close);
      }
    }
  }

  /** Does not wait for a store that hangs. */
  @Override
  public void close() {
    pools.values().forEach(ExecutorService::shutdownNow);
    retain(List.of());
  }
}
