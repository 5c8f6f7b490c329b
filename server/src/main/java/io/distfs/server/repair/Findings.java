package io.distfs.server.repair;

import io.distfs.rules.row.BlockRow;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts some rows, queues their actions, and knows when to look at them again. Not thread-safe.
 */
final class Findings {
  private final Backlog backlog;
  private final Retries retries;
  private final LongSupplier nanoClock;
  private final Census census;
  private Retries.@Nullable Retry nextRetry;

  Findings(Backlog backlog, Retries retries, LongSupplier nanoClock, Census census) {
    this.backlog = backlog;
    this.retries = retries;
    this.nanoClock = nanoClock;
    this.census = census;
  }

  /** Empty findings for other rows of the same pass. */
  Findings sibling() {
    return new Findings(backlog, retries, nanoClock, new Census(census.cluster(), census.ticket()));
  }

  Census census() {
    return census;
  }

  void visit(BlockRow row, Topology cluster) {
    Priority need = census.count(row);
    Action action = RepairPlanner.plan(row, cluster, Hints.NONE);
    if (action != null) {
      admit(action);
    } else if (need != null) {
      census.blocked(need, () -> Obstacle.of(row, cluster));
    }
  }

  private void admit(Action action) {
    Retries.Retry retry = retries.of(action);
    if (retry != null && retry.isLasting()) {
      census.blocked(action.priority(), () -> new Obstacle(retry.cause(), true));
    } else {
      census.pending(action);
    }
    if (retry == null || retry.isDue(nanoClock.getAsLong())) {
      backlog.offer(action.priority(), action.block());
    }
    if (retry != null && (nextRetry == null || retry.isDue(nextRetry.dueNanos()))) {
      nextRetry = retry;
    }
  }

  /** Whether actions were queued, or a failed one is due again. */
  boolean hasWork() {
    return census.hasPending() || (nextRetry != null && nextRetry.isDue(nanoClock.getAsLong()));
  }

  /** Whether there are blocks that repair cannot help, and that any log entry may have deleted. */
  boolean isStuck() {
    return !census.obstacles().isEmpty() || census.status(0).withoutCopy() > 0;
  }
}
