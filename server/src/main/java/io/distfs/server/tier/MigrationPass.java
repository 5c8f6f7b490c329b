package io.distfs.server.tier;

import io.distfs.server.compaction.PackPlan;
import io.distfs.server.compaction.Packer;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.StorageChange;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One pass over some files that carries out what {@link MigrationPlanner} finds, in short steps.
 * Not thread-safe.
 */
final class MigrationPass {
  /** Keeps several disks busy, and bounds what a failed commit wastes. */
  private static final long BATCH_BYTES = 32L << 20;

  private final TierContext context;
  private final MigrationPlanner planner;
  private final MigrationTotals totals;
  private final Queue<PackPlan> packs = new ArrayDeque<>();
  private final Queue<Mover.Request> moves = new ArrayDeque<>();

  /**
   * Routes on which a whole batch has failed. Each further one would only wait for the same
   * timeout.
   */
  private final Set<Mover.Route> stalled = new HashSet<>();

  private boolean isPlanned;
  private boolean hasFoundWork;
  private long scanNanos;
  private @Nullable FsException obstacle;

  MigrationPass(TierContext context, MigrationPlanner planner, MigrationTotals totals) {
    this.context = context;
    this.planner = planner;
    this.totals = totals;
  }

  /**
   * Returns whether there is more to do. What fails is skipped, so that it holds up nothing else.
   */
  boolean step() {
    context.cluster().requireActive();
    if (!packs.isEmpty()) {
      pack(packs.remove());
    } else if (!moves.isEmpty()) {
      try {
        moveBatch();
      } catch (FsException e) {
        obstacle = e;
      }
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
    moves.addAll(page.moves());
    hasFoundWork |= page.bytes() > 0;
    isPlanned = page.isLast();
  }

  private void pack(PackPlan plan) {
    try {
      for (Packer.Written written : context.packer().write(plan, this::skip)) {
        totals.packed(written.files());
        if (!plan.kind().storageClass().equals(StorageClass.REPLICAS)) {
          moves.add(
              new Mover.Request(
                  written.block().block(), plan.kind().storageClass(), written.block().length()));
          totals.expect(written.block().length());
        }
      }
    } catch (FsException e) {
      obstacle = e;
    }
    totals.attempted(plan.bytes());
  }

  private void moveBatch() {
    List<Mover.Request> batch = new ArrayList<>();
    long bytes = 0;
    while (!moves.isEmpty()
        && bytes < BATCH_BYTES
        && batch.size() < StorageChange.MoveBlocks.MOVES_MAX) {
      batch.add(moves.remove());
      bytes += batch.getLast().bytes();
    }
    Set<Mover.Route> working = new HashSet<>();
    for (Mover.Ended ended : context.mover().move(batch, route -> !stalled.contains(route))) {
      totals.moved(ended.bytesMoved());
      FsException failure = ended.failure();
      obstacle = failure == null ? obstacle : failure;
      (ended.stalls() ? stalled : working).add(ended.route());
    }
    stalled.removeAll(working);
    totals.attempted(bytes);
  }

  private void skip(InodeId file, FsException cause) {
    obstacle = new FsException(cause.errno(), "inode " + file + ": " + cause.detail(), cause);
  }

  boolean hasFoundWork() {
    return hasFoundWork;
  }

  /** Why some data was skipped; null if none was. */
  @Nullable FsException obstacle() {
    return obstacle;
  }

  MigrationPlanner planner() {
    return planner;
  }

  MigrationTotals totals() {
    return totals;
  }

  /** Whether the next step reads a page: no plan waits that a pause would make stale. */
  boolean isBetweenPages() {
    return !isPlanned && packs.isEmpty() && moves.isEmpty();
  }

  /** The time spent on reading since the last call. */
  long takeScanNanos() {
    long nanos = scanNanos;
    scanNanos = 0;
    return nanos;
  }
}
