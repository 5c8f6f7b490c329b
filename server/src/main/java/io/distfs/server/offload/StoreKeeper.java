package io.distfs.server.offload;

import io.distfs.server.namespace.StoreRecord;
import io.distfs.server.namespace.StoreTable;
import io.distfs.server.task.Blocked;
import io.distfs.server.task.RetrySet;
import io.distfs.server.task.Step;
import io.distfs.server.task.Task;
import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.store.StoreStatus;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The leader's task that deletes queued objects, confirms reported damage, and scrubs each store
 * every {@code scrub-period}. Confined to its lane.
 */
public final class StoreKeeper implements Task {
  /** Far longer than a reader's or a gateway's row can be stale. */
  private static final Duration GRACE = Duration.ofHours(1);

  /** Each look reads the whole queue. */
  private static final long DELETE_PERIOD_NANOS = TimeUnit.MINUTES.toNanos(5);

  private final StoreContext context;
  private final StoreMonitor monitor;
  private final SuspectObjects suspects;
  private final Supplier<Duration> scrubPeriod;
  private final RetrySet<String> failing = new RetrySet<>("store", Scheduler.current()::nanos);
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
    for (StoreRecord record : context.table(StoreTable::all)) {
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
    StoreScrub scrub = new StoreScrub(context, record.store().id(), false);
    suspects.take(record.store().id()).forEach(scrub::check);
    long now = Scheduler.current().now().getEpochSecond();
    if (deletes) {
      long _ = context.deleteQueued(record.store().id(), now - GRACE.toSeconds());
    }
    Duration period = scrubPeriod.get();
    if (!period.isZero() && Math.abs(now - record.scrubbedSeconds()) >= period.toSeconds()) {
      scrub.run();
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
