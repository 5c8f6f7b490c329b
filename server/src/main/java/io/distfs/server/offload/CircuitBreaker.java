package io.distfs.server.offload;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.store.Store;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Fails requests to an unreachable store at once, until a check in the background succeeds.
 * Otherwise each would hold a thread of repair, compaction or another move for all its timeouts.
 * Thread-safe.
 */
final class CircuitBreaker {
  private final Buckets buckets;
  private final Map<StorageClass.InStore, String> outages = new ConcurrentHashMap<>();
  private final Set<StorageClass.InStore> checking = ConcurrentHashMap.newKeySet();

  CircuitBreaker(Buckets buckets) {
    this.buckets = buckets;
  }

  <T> T call(Store store, Function<Bucket, T> request) {
    String outage = outages.get(store.id());
    if (outage != null) {
      check(store);
      throw new FsException(Errno.EHOSTDOWN, outage);
    }
    try {
      return request.apply(buckets.of(store));
    } catch (FsException e) {
      if (e.errno() == Errno.EHOSTDOWN) {
        outages.put(store.id(), e.detail());
        check(store);
      }
      throw e;
    }
  }

  private void check(Store store) {
    if (checking.add(store.id())) {
      var _ =
          CompletableFuture.completedFuture(buckets.of(store))
              .thenAcceptAsync(Bucket::ping, buckets.pool(store.id()))
              .thenRun(() -> outages.remove(store.id()))
              .whenComplete((_, _) -> checking.remove(store.id()));
    }
  }
}
