package io.distfs.server.offload;

import io.distfs.rules.row.StorageTable;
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
  /** Between two checks after a failure; it grows with the outage. */
  private static final long RETRY_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);

  private static final long RETRY_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  /** Without other requests. Providers count them, and some cap them at 2,500 a day. */
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(45);

  /** The same for a store that no file depends on. */
  private static final long UNUSED_IDLE_NANOS = TimeUnit.MINUTES.toNanos(10);

  private static final Finding UNKNOWN = new Finding(StoreStatus.State.UNKNOWN, "", 0, 0);

  private final StoreContext context;
  private final Executor threads;
  private final Map<Store, Finding> findings = new ConcurrentHashMap<>();
  private final Set<Store> asked = ConcurrentHashMap.newKeySet();

  /** The last check, and since when checks have had that state. */
  private record Finding(StoreStatus.State state, String detail, long nanos, long sinceNanos) {}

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
      if ((last == null || isDue(store, last)) && asked.add(store)) {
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

  /**
   * A request that succeeded counts as a check, and one that contradicts the last check causes
   * another.
   */
  private boolean isDue(Store store, Finding last) {
    long now = Scheduler.current().nanos();
    long age = now - last.nanos;
    Bucket.Contact contact = context.buckets().of(store).contact();
    boolean isUp = last.state == StoreStatus.State.OK;
    if (contact != null && contact.nanos() - last.nanos > 0) {
      if (contact.hasResponded() != isUp) {
        return age >= RETRY_NANOS_MIN;
      }
      age = isUp ? now - contact.nanos() : age;
    }
    if (!isUp) {
      return age
          >= Math.clamp((last.nanos - last.sinceNanos) / 4, RETRY_NANOS_MIN, RETRY_NANOS_MAX);
    }
    return age >= UNUSED_IDLE_NANOS || (age >= IDLE_NANOS && holdsBlocks(store));
  }

  private boolean holdsBlocks(Store store) {
    return context
            .cluster()
            .read(state -> new StorageTable(state).usage(List.of()))
            .of(store.id())
            .blocks()
        > 0;
  }

  /** Whether its outage makes no file unreadable, and stops no move. */
  private boolean servesOnlyBackups(Store store) {
    return !context
        .cluster()
        .read(state -> new StorageTable(state).classesInUse())
        .contains(store.id());
  }

  @Override
  public void reset() {
    findings.clear();
    context.fences().reset();
  }

  /** Records the result of a request. */
  void note(Store store, @Nullable Throwable failure) {
    long now = Scheduler.current().nanos();
    StoreStatus.State state =
        switch (failure) {
          case null -> StoreStatus.State.OK;
          case FsException known when known.errno() == Errno.EACCES -> StoreStatus.State.DENIED;
          default -> StoreStatus.State.UNREACHABLE;
        };
    String detail =
        failure instanceof FsException known ? known.detail() : Objects.toString(failure, "");
    findings.compute(
        store,
        (_, last) ->
            new Finding(
                state, detail, now, last != null && last.state == state ? last.sinceNanos : now));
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
        all.add(
            new Activity(
                servesOnlyBackups(store)
                    ? Health.BACKUP_STORE_UNAVAILABLE
                    : Health.STORE_UNAVAILABLE,
                outage,
                0,
                -1,
                false));
      } else if (behind == null && problem != null) {
        all.add(new Activity("store-monitor", problem, 0, -1, true));
      }
    }
    return all;
  }

  /** As of the last check. */
  public StoreStatus status(Store store) {
    Finding last = findings.getOrDefault(store, UNKNOWN);
    if (last.state == StoreStatus.State.OK) {
      StoreFence fence = context.fences().of(store.id()).fence;
      last =
          fence.lastCheck() == null
              ? UNKNOWN
              : new Finding(
                  last.state,
                  Objects.requireNonNullElse(fence.cause(), ""),
                  last.nanos,
                  last.sinceNanos);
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
