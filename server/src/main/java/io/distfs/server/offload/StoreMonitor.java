package io.distfs.server.offload;

import io.distfs.rules.row.StoreRecord;
import io.distfs.rules.row.StoreTable;
import io.distfs.server.task.Step;
import io.distfs.server.task.Task;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.health.Health;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.store.Store;
import io.distfs.shared.store.StoreStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The leader's task that finds out whether the stores respond, and has those that do checked for
 * newer metadata and told of changes. It waits for none of them. Thread-safe.
 */
public final class StoreMonitor implements Task {
  /** With the timeouts of a request, an outage shows within 30 s. */
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final Finding UNKNOWN = new Finding(StoreStatus.State.UNKNOWN, "", 0);

  private final StoreContext context;
  private final Executor threads;
  private final Map<Store, Finding> findings = new ConcurrentHashMap<>();
  private final Set<Store> asked = ConcurrentHashMap.newKeySet();

  private record Finding(StoreStatus.State state, String detail, long nanos) {}

  /** With a thread for each store. */
  public StoreMonitor(StoreContext context, Executor threads) {
    this.context = context;
    this.threads = threads;
  }

  @Override
  public Step step() {
    List<Store> stores = stores();
    findings.keySet().retainAll(stores);
    for (Store store : stores) {
      Finding last = findings.get(store);
      if ((last == null || Scheduler.current().nanos() - last.nanos >= PERIOD_NANOS)
          && asked.add(store)) {
        var _ =
            CompletableFuture.completedFuture(store)
                .thenAcceptAsync(each -> context.buckets().of(each).ping(), threads)
                .whenComplete(
                    (_, error) -> {
                      note(store, error == null ? null : error.getCause());
                      asked.remove(store);
                    });
      }
      if (last != null && last.state == StoreStatus.State.OK) {
        context.fences().of(store.id()).tend();
      }
    }
    return Step.IDLE;
  }

  @Override
  public void reset() {
    findings.clear();
    context.fences().reset();
  }

  /** Records the result of a request. */
  void note(Store store, @Nullable Throwable failure) {
    long now = Scheduler.current().nanos();
    findings.put(
        store,
        switch (failure) {
          case null -> new Finding(StoreStatus.State.OK, "", now);
          case FsException known ->
              new Finding(
                  known.errno() == Errno.EACCES
                      ? StoreStatus.State.DENIED
                      : StoreStatus.State.UNREACHABLE,
                  known.detail(),
                  now);
          default -> new Finding(StoreStatus.State.UNREACHABLE, failure.toString(), now);
        });
  }

  /** Whether a class is a store whose last check with its present settings has failed. */
  public boolean isDown(StorageClass of) {
    return findings.entrySet().stream()
        .filter(found -> found.getKey().id().equals(of))
        .filter(found -> found.getValue().state != StoreStatus.State.OK)
        .anyMatch(found -> stores().contains(found.getKey()));
  }

  /** For {@code distfs stores}. */
  public List<StoreStatus> statuses() {
    return stores().stream().map(this::status).toList();
  }

  /** For each store that is not available, is ahead of the metadata, or does not record it. */
  public List<Activity> activities() {
    List<Activity> all = new ArrayList<>();
    for (Store store : stores()) {
      Finding last = findings.get(store);
      FenceWorker worker = context.fences().of(store.id());
      String behind = worker.fence.cause();
      String problem = worker.problem();
      if (behind != null) {
        all.add(new Activity(Health.CLUSTER_BEHIND_STORE, behind, 0, -1, false));
      }
      if (last != null && last.state != StoreStatus.State.OK) {
        String outage = "store " + store.id().name() + " is unavailable: " + last.detail;
        all.add(new Activity(Health.STORE_UNAVAILABLE, outage, 0, -1, false));
      } else if (behind == null && problem != null) {
        all.add(new Activity("store-monitor", problem, 0, -1, true));
      }
    }
    return all;
  }

  StoreStatus status(Store store) {
    Finding last = findings.getOrDefault(store, UNKNOWN);
    if (last.state == StoreStatus.State.OK) {
      StoreFence fence = context.fences().of(store.id()).fence;
      last =
          fence.lastCheck() == null
              ? UNKNOWN
              : new Finding(last.state, Objects.requireNonNullElse(fence.cause(), ""), last.nanos);
    }
    return new StoreStatus(
        store.id().name(),
        store.access().endpoint(),
        store.access().bucket(),
        store.prefix(),
        last.state,
        last.detail);
  }

  private List<Store> stores() {
    return context.table(StoreTable::all).stream().map(StoreRecord::store).toList();
  }
}
