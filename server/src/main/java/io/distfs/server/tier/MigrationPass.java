package io.distfs.server.tier;

import io.distfs.server.compaction.PackPlan;
import io.distfs.server.compaction.Packer;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * One pass over all files that carries out what {@link MigrationPlanner} finds, in short steps. Not
 * thread-safe.
 */
final class MigrationPass {
  private final TierContext context;
  private final MigrationPlanner planner;
  private final MigrationTotals totals;
  private final Queue<PackPlan> packs = new ArrayDeque<>();
  private boolean isPlanned;
  private boolean hasFoundWork;
  private long scanNanos;
  private @Nullable FsException obstacle;

  MigrationPass(TierContext context, Selection selection, MigrationTotals totals) {
    this.context = context;
    this.planner = new MigrationPlanner(selection);
    this.totals = totals;
  }

  /**
   * Returns whether there is more to do. What fails is skipped, so that it holds up nothing else.
   */
  boolean step() {
    context.cluster().requireActive();
    if (!packs.isEmpty()) {
      pack(packs.remove());
    } else if (!isPlanned) {
      plan();
    } else {
      return false;
    }
    return true;
  }

  private void plan() {
    long began = Scheduler.current().nanos();
    MigrationPlanner.Page page = context.cluster().read(planner::next);
    scanNanos += Scheduler.current().nanos() - began;
    packs.addAll(page.packs());
    hasFoundWork |= page.bytes() > 0;
    isPlanned = page.isLast();
  }

  private void pack(PackPlan plan) {
    try {
      for (Packer.Written written : context.packer().write(plan, this::skip)) {
        totals.packed(written.files());
      }
    } catch (FsException e) {
      obstacle = e;
    }
    totals.attempted(plan.bytes());
  }

  private void skip(InodeId file, FsException cause) {
    obstacle = new FsException(cause.errno(), "inode " + file + ": " + cause.detail(), cause);
  }

  boolean hasFoundWork() {
    return hasFoundWork;
  }

  /** Whether the pass has shown that all cold data is where it belongs. */
  boolean isClean() {
    return !hasFoundWork && !planner.isUnsettled();
  }

  /** Why some data was skipped; null if none was. */
  @Nullable FsException obstacle() {
    return obstacle;
  }

  OptionalLong nextColdSeconds() {
    return planner.nextColdSeconds();
  }

  long scanNanos() {
    return scanNanos;
  }
}
