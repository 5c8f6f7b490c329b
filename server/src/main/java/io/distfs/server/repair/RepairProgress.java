package io.distfs.server.repair;

import io.distfs.shared.message.ServerReport;
import io.distfs.shared.message.StoreReport;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the repair thread publishes after each step. Immutable.
 *
 * @param census of the last complete pass; null until there is one for this map
 * @param rebalancedBytes moved since this server became the leader
 * @param bytesPerSecond the current rate; 0 if nothing is being copied
 * @param lastBytesPerSecond the rate of the latest run of copies; 0 if there was none
 */
record RepairProgress(
    Topology cluster,
    @Nullable Census census,
    long rebalancedBytes,
    long bytesPerSecond,
    long lastBytesPerSecond) {

  /** Whether the last pass found no row that lists the server. */
  boolean isUnlisted(Node node) {
    return census != null && census.listedBytes(node.id()) == 0;
  }

  /**
   * The rows alone do not prove it: a mount may have uploaded a block and not committed it yet. So
   * the server must also report an empty store, after it has begun to refuse uploads.
   */
  boolean isDrained(Node node) {
    ServerReport report = node.report();
    StoreReport store = node.store();
    return node.state().isDeparting()
        && isUnlisted(node)
        && report != null
        && report.blocks() == 0
        && store != null
        && store.epoch() >= cluster.map().epoch()
        && store.uploads() == 0;
  }

  /**
   * Bytes that a drain has yet to move. Healthy writes cause no scan, so for a server that takes
   * them its report is more recent.
   */
  long drainBytes(Node node) {
    return census == null || node.isWritable() ? node.usedBytes() : census.listedBytes(node.id());
  }

  /** An estimate of the bytes that a rebalance has yet to move. */
  long rebalanceBytes() {
    return census == null
        ? 0
        : census.pendingBytes(Set.of(Priority.DOMAIN))
            + Math.min(census.pendingBytes(Set.of(Priority.BALANCE)), cluster.imbalanceBytes());
  }
}
