package io.distfs.server.offload;

import io.distfs.rules.row.StoreRecord;
import io.distfs.rules.row.StoreTable;
import io.distfs.server.task.Blocked;
import io.distfs.server.task.RetrySet;
import io.distfs.server.task.Step;
import io.distfs.server.task.Task;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ObjectId;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.store.StoreStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The leader's task that deletes queued and leaked objects, confirms reported damage, and scrubs
 * each store every {@code scrub-period}. Confined to its lane.
 */
public final class StoreKeeper implements Task {
  /** Far longer than a reader's or a gateway's row can be stale. */
  private static final Duration GRACE = Duration.ofHours(1);

  /** Each look reads the whole queue. */
  private static final long DELETE_PERIOD_NANOS = TimeUnit.MINUTES.toNanos(5);

  private static final int LEAKS_PER_PAGE = 1024;

  private final StoreContext context;
  private final StoreMonitor monitor;
  private final SuspectObjects suspects;
  private final Supplier<Duration> scrubPeriod;
  private final RetrySet<String> failing = new RetrySet<>("store", Scheduler.current()::nanos);
  private final Map<StorageClass.InStore, LeakQuarantine> quarantines = new HashMap<>();
  private long deleteAtNanos = Scheduler.current().nanos();

  /** A period of zero means on command only. */
  public StoreKeeper(
      StoreContext context,
      StoreMonitor monitor,
      SuspectObjects suspects,
      Supplier<Duration> scrubPeriod) {
    this.suspects = suspects;
    this.context = context;
    this.monitor = monitor;
    this.scrubPeriod = scrubPeriod;
  }

  @Override
  public Step step() {
    boolean deletes = Scheduler.current().nanos() - deleteAtNanos >= 0 || failing.oldest() != null;
    List<StoreRecord> all = context.table(StoreTable::all);
    quarantines.keySet().retainAll(all.stream().map(record -> record.store().id()).toList());
    for (StoreRecord record : all) {
      String name = record.store().id().name();
      if (monitor.status(record.store()).state() == StoreStatus.State.OK
          && !failing.skips(name)) { // an outage has its own health code
        try {
          keep(record, deletes);
        } catch (FsException e) {
          context.cluster().requireActive();
          failing.refuse(name, e.detail());
        }
      }
    }
    failing.endPass();
    deleteAtNanos = deletes ? Scheduler.current().nanos() + DELETE_PERIOD_NANOS : deleteAtNanos;
    return Step.IDLE;
  }

  private void keep(StoreRecord record, boolean deletes) {
    StorageClass.InStore store = record.store().id();
    StoreScrub scrub = new StoreScrub(context, store, false);
    suspects.take(store).forEach(scrub::check);
    StoreFence fence = context.fences().of(store).fence;
    if (fence.cause() != null || fence.isReadOnly()) { // the former has its own health code
      quarantines.remove(store);
      return;
    }
    LeakQuarantine quarantine = quarantines.computeIfAbsent(store, _ -> new LeakQuarantine());
    long now = Scheduler.current().now().getEpochSecond();
    Duration period = scrubPeriod.get();
    if (!period.isZero() && Math.abs(now - fence.lastScrub().seconds()) >= period.toSeconds()) {
      scrub.runUnasked(quarantine);
    }
    if (deletes) { // the queue comes last, since it throws what has failed for any object
      deleteLeaks(store, quarantine);
      long _ = context.deleteQueued(store, now - GRACE.toSeconds());
    }
  }

  private void deleteLeaks(StorageClass.InStore store, LeakQuarantine quarantine) {
    while (true) {
      List<ObjectId> due = quarantine.due(Scheduler.current().nanos(), LEAKS_PER_PAGE);
      if (due.isEmpty()) {
        return;
      }
      context.fences().record(store); // so none is deleted without a record
      if (context.fences().of(store).fence.lastScrub().isComplete()) {
        var _ = // the next scrub finds those that fail
            context.delete(
                store,
                context.table(
                    table -> due.stream().filter(leak -> table.isLeaked(store, leak)).toList()),
                "leaked");
      }
      quarantine.remove(due);
    }
  }

  @Override
  public @Nullable Blocked blocked() {
    return failing.oldest();
  }

  @Override
  public void reset() {
    failing.clear();
  }
}
