package io.distfs.server.repair;

import io.distfs.rules.row.ServerState;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.message.StoreReport;
import org.jspecify.annotations.Nullable;

/**
 * A server of the cluster map, as the planner sees it. Immutable.
 *
 * @param report its latest; null unless it is responsive and has opened its blocks
 * @param incomingBytes ordered or copied there, and perhaps not in the report yet
 * @param outgoingBytes to be deleted there, and perhaps still in the report
 */
record Node(
    ServerInfo info,
    ServerState state,
    @Nullable ServerReport report,
    long incomingBytes,
    long outgoingBytes) {
  ServerId id() {
    return info.id();
  }

  boolean isAvailable() {
    return report != null;
  }

  @Nullable StoreReport store() {
    return report == null ? null : report.store();
  }

  /** Whether its replicas count. Those of a silent server do: a reboot must not copy terabytes. */
  boolean counts() {
    return !state.out() && !state.leaving();
  }

  /** Unavailable, but still expected back. */
  boolean isSilent() {
    return counts() && !isAvailable();
  }

  /** Whether it can be given a new replica, space permitting. */
  boolean isWritable() {
    return isAvailable() && state.acceptsBlocks();
  }

  /** Whether it has yet to look for replicas that it lost while it was down. */
  boolean isTakingInventory() {
    StoreReport store = store();
    return store != null && !store.inventoried();
  }

  /** Whether the other is a different server in the same failure domain. */
  boolean failsWith(Node other) {
    return !info.failureDomain().isEmpty()
        && info.failureDomain().equals(other.info.failureDomain())
        && !id().equals(other.id());
  }

  long totalBytes() {
    return report == null ? 0 : report.totalBytes();
  }

  /** Used space once all pending copies and deletions are done. */
  long usedBytes() {
    return report == null ? 0 : Math.max(0, report.usedBytes() + incomingBytes - outgoingBytes);
  }

  double fillPercent() {
    return fillPercentWith(0);
  }

  double fillPercentWith(long moreBytes) {
    return 100.0 * (usedBytes() + moreBytes) / Math.max(1, totalBytes());
  }

  /** Bytes that fit now below a fill level; pending deletions have freed nothing yet. */
  long freeBytesBelow(int percent) {
    return report == null || report.diskFull()
        ? 0
        : Math.max(0, totalBytes() / 100 * percent - report.usedBytes() - incomingBytes);
  }
}
