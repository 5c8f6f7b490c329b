package io.distfs.server.repair;

import io.distfs.shared.config.ByteSize;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.message.StoreReport;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Turns a complete scan into the progress of {@code heal}, {@code servers drain} and {@code
 * rebalance}. Pure.
 */
record JobVerdicts(RepairProgress progress, Census census) {
  private static final Set<Priority> SURPLUS = Set.of(Priority.SURPLUS);

  /** A draining server's replica goes only when its block is whole, and may go by a trim. */
  private static final Set<Priority> DRAINING =
      EnumSet.range(Priority.LAST_REPLICA, Priority.DRAIN);

  JobProgress heal() {
    return healing()
        .with("blocksLacking", census.lacking())
        .with("blocksLost", census.status(0).withoutCopy());
  }

  private JobProgress healing() {
    Topology scanned = census.cluster();
    long bytes = census.status(0).bytesToCopy();
    if (census.pendingBytes(Priority.HEALING) > 0) {
      return JobProgress.running("under-replicated blocks: " + census.lacking(), bytes);
    }
    if (scanned.any(Node::isTakingInventory)) {
      return JobProgress.running(
          "waiting for the inventory of "
              + Obstacle.names(scanned.servers(Node::isTakingInventory)),
          bytes);
    }
    if (census.lacking() > 0) {
      Obstacle obstacle = census.obstacle(Priority.HEALING);
      return obstacle == null || scanned.any(Node::isSilent)
          ? awaitSilent(bytes)
          : blocked(obstacle, bytes);
    }
    return census.pendingBytes(SURPLUS) > 0
        ? JobProgress.running("deleting surplus replicas", census.pendingBytes(SURPLUS))
        : JobProgress.done("every block has its replicas");
  }

  /**
   * The drain of one server.
   *
   * @param uploader names the mount that has a block with that ID to commit; null if none has
   */
  JobProgress drain(Node node, Function<BlockId, @Nullable String> uploader) {
    String server = "server " + node.id();
    if (progress.isDrained(node) || (node.state().out() && progress.isUnlisted(node))) {
      return JobProgress.done(
          server + " is drained; 'distfs servers remove " + node.id() + "' removes it");
    }
    long bytes = census.listedBytes(node.id());
    if (bytes > 0) {
      Obstacle obstacle = census.pendingBytes(DRAINING) > 0 ? null : census.obstacle(DRAINING);
      return obstacle == null
          ? JobProgress.running("moving the blocks of " + server, bytes)
          : blocked(obstacle, bytes);
    }
    StoreReport store = node.store();
    if (store == null) {
      return JobProgress.running("waiting for unresponsive " + server, 0);
    }
    String mount =
        store.uncommittedBlock() == 0
            ? null
            : uploader.apply(new BlockId(store.uncommittedBlock()));
    return JobProgress.running(
        mount == null
            ? "waiting for " + server + " to delete its blocks"
            : server
                + " holds a block that mount "
                + mount
                + " has not committed; sync or unmount there, or run 'distfs mounts evict' if it is gone",
        0);
  }

  /** A rebalance that began when this many bytes had been moved. */
  JobProgress rebalance(long movedBefore) {
    long moved = progress.rebalancedBytes() - movedBefore;
    long spread = Math.round(progress.cluster().spreadPercent());
    return rebalancing(moved, spread).with("bytesMoved", moved).with("spreadPercent", spread);
  }

  private JobProgress rebalancing(long moved, long spread) {
    String levels = "fill levels differ by " + spread + " points";
    if (census.cluster().any(Node::isSilent)) {
      return awaitSilent(0);
    }
    if (census.hasPending() || !census.cluster().isSettled() || !progress.cluster().isSettled()) {
      return JobProgress.running(levels, progress.rebalanceBytes());
    }
    Obstacle obstacle = census.obstacle(Priority.REBALANCING);
    if (obstacle != null) {
      return blocked(obstacle, 0);
    }
    return JobProgress.done(
        "moved "
            + ByteSize.about(moved)
            + "; "
            + levels
            + (spread > Topology.SPREAD_STOP ? ", and no move helps" : ""));
  }

  private JobProgress awaitSilent(long bytes) {
    return JobProgress.running(
        "waiting for "
            + Obstacle.names(census.cluster().servers(Node::isSilent))
            + " to return, or for heal-after to pass",
        bytes);
  }

  private static JobProgress blocked(Obstacle obstacle, long bytes) {
    JobProgress waiting = JobProgress.running(obstacle.reason(), bytes);
    return obstacle.lasting() ? waiting.as(JobProgress.State.FAILED, obstacle.reason()) : waiting;
  }
}
