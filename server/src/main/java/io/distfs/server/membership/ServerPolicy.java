package io.distfs.server.membership;

import io.distfs.rules.row.ServerState;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.ServerReport;
import io.distfs.shared.message.StoreReport;
import io.distfs.shared.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a server is marked out or up, and which weight and failure domain it is published
 * with. Pure.
 */
final class ServerPolicy {
  /**
   * The map on the wire has neither flags nor a weight of 0, so this steers mounts away from a
   * server.
   */
  private static final int WEIGHT_AVOIDED = 1;

  /** Above this fill level a server is avoided, until it is below {@link #FILL_RESUME}. */
  private static final double FILL_AVOID = 0.95;

  private static final double FILL_RESUME = 0.90;

  /** A smaller change is not worth an epoch, which restarts the scan of the block table. */
  private static final double WEIGHT_CHANGE_MIN = 0.05;

  private ServerPolicy() {}

  /**
   * What the leader knows of a server.
   *
   * @param report its latest, however old; null if it has sent none with its blocks open
   * @param ready whether that report is recent
   * @param overdue whether it has been unresponsive for {@code heal-after}
   */
  record Observed(
      ServerInfo info,
      ServerState state,
      @Nullable ServerReport report,
      boolean ready,
      boolean overdue) {}

  /** The changes to commit, given every server of the map at this epoch. */
  static List<HealingChange> changes(List<Observed> servers, long epoch, long nowSeconds) {
    List<HealingChange> changes = new ArrayList<>();
    long largest = largestBytes(servers);
    for (Observed server : servers) {
      ServerInfo info = server.info();
      ServerReport report = server.ready() ? server.report() : null;
      StoreReport store = report == null ? null : report.store();
      boolean caughtUp = store != null && store.epoch() >= epoch;
      boolean out =
          nowSeconds >= server.state().quietUntilSeconds()
              && (server.state().out() ? !caughtUp : server.overdue());
      if (out != server.state().out()) {
        changes.add(new HealingChange.SetOut(info.id(), out));
      }
      int weight =
          out || server.state().isDeparting()
              ? WEIGHT_AVOIDED
              : weight(info.weight(), report, largest);
      String domain = store == null ? info.failureDomain() : store.domain();
      if (weight != info.weight() || !domain.equals(info.failureDomain())) {
        changes.add(new HealingChange.SetPlacement(info.id(), weight, domain));
      }
    }
    return changes;
  }

  /** The capacity of the largest server in service; 0 while that of any is unknown. */
  private static long largestBytes(List<Observed> servers) {
    long largest = 0;
    for (Observed server : servers) {
      ServerReport report = server.report();
      if (report != null) {
        largest = Math.max(largest, report.totalBytes());
      } else if (server.state().acceptsBlocks()) {
        return 0;
      }
    }
    return largest;
  }

  private static int weight(int current, @Nullable ServerReport report, long largestBytes) {
    if (report == null || largestBytes == 0) {
      return current;
    }
    if (report.usedBytes()
        > report.totalBytes() * (current == WEIGHT_AVOIDED ? FILL_RESUME : FILL_AVOID)) {
      return WEIGHT_AVOIDED;
    }
    double exact = (double) Ring.WEIGHT_USUAL * report.totalBytes() / largestBytes;
    // At least a whole point, or a small weight would flip with each rounding.
    return Math.abs(exact - current) > Math.max(1, WEIGHT_CHANGE_MIN * current)
        ? Math.clamp(Math.round(exact), WEIGHT_AVOIDED, Ring.WEIGHT_USUAL)
        : current;
  }
}
