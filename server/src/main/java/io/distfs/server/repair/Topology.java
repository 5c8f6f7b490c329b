package io.distfs.server.repair;

import io.distfs.rules.row.BlockRow;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.ring.Ring;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster at one moment, as the planner sees it. Immutable.
 *
 * @param nodes every server of the map
 */
record Topology(ClusterMap map, Ring ring, List<Node> nodes, Mode mode) {
  /** A rebalance starts when fill levels differ by more than this many points. */
  static final int SPREAD_START = 10;

  /** It ends when they are within this many. */
  static final int SPREAD_STOP = 5;

  /** Which actions are planned. */
  enum Mode {

    /** All but moves that even out fill levels. */
    NORMAL,
    /** All. */
    BALANCING
  }

  /** The replication factor, even if the map has fewer servers, as it has after a recovery. */
  int wanted() {
    return map.replicas();
  }

  /** Null for a server that is not in the map. */
  @Nullable Node node(@Nullable ServerId server) {
    for (Node node : nodes) {
      if (node.id().equals(server)) {
        return node;
      }
    }
    return null;
  }

  /** The servers of the map that a block lists. */
  List<Node> holders(BlockInfo block) {
    return nodes(block.servers());
  }

  /** Those of these servers that are in the map. */
  List<Node> nodes(List<ServerId> servers) {
    List<Node> holders = new ArrayList<>(servers.size());
    for (ServerId server : servers) {
      Node node = node(server);
      if (node != null) {
        holders.add(node);
      }
    }
    return holders;
  }

  /** The holders whose replica is good: not bad, and on a server that counts. */
  List<Node> goodHolders(BlockRow row) {
    List<Node> good = holders(row.info());
    good.removeIf(node -> !node.counts() || row.bad().contains(node.id()));
    return good;
  }

  /** Whether the block lacks a good replica, shard or object. */
  boolean isDegraded(BlockRow row) {
    return switch (row.info().location()) {
      case Location.Coded(Stripe stripe) -> stripe.spare(this::counts) < stripe.code().parity();
      case Location.Stored stored -> stored.isBad();
      default -> goodHolders(row).size() < row.wanted(wanted());
    };
  }

  /** See {@link Node#counts}. */
  boolean counts(ServerId server) {
    Node node = node(server);
    return node != null && node.counts();
  }

  /**
   * How many failures would lose the data: the good replicas, or one more than the spare shards.
   */
  int redundancy(BlockRow row) {
    return row.info().location() instanceof Location.Shard(Stripe stripe)
        ? Math.max(0, stripe.spare(this::counts) + 1)
        : goodHolders(row).size();
  }

  /** Whether enough servers are up to attempt a copy. Parts of a bad replica may be intact. */
  boolean hasSource(BlockRow row) {
    return holders(row.info()).stream().anyMatch(Node::isAvailable)
        || (row.info().location() instanceof Location.Shard(Stripe stripe)
            && nodes(row.siblings()).stream().filter(Node::isAvailable).count()
                >= stripe.code().data());
  }

  /** The IDs of the servers that meet a condition. */
  List<ServerId> servers(Predicate<Node> condition) {
    return nodes.stream().filter(condition).map(Node::id).toList();
  }

  boolean any(Predicate<Node> condition) {
    return nodes.stream().anyMatch(condition);
  }

  /** Whether every copy and deletion that repair has caused shows in the servers' reports. */
  boolean isSettled() {
    return !any(node -> node.incomingBytes() + node.outgoingBytes() > 0);
  }

  /**
   * The difference between the highest and the lowest fill level, in points. A server without disks
   * has none.
   */
  double spreadPercent() {
    DoubleSummaryStatistics fills =
        nodes.stream()
            .filter(node -> node.isWritable() && node.totalBytes() > 0)
            .mapToDouble(Node::fillPercent)
            .summaryStatistics();
    return fills.getCount() == 0 ? 0 : fills.getMax() - fills.getMin();
  }

  /** Bytes above the mean fill level: the most that a rebalance moves. */
  long imbalanceBytes() {
    List<Node> writable = nodes.stream().filter(Node::isWritable).toList();
    double mean =
        (double) writable.stream().mapToLong(Node::usedBytes).sum()
            / Math.max(1, writable.stream().mapToLong(Node::totalBytes).sum());
    return writable.stream()
        .mapToLong(node -> Math.max(0, node.usedBytes() - (long) (mean * node.totalBytes())))
        .sum();
  }

  /** Whether the map is the same, and no server has stopped or started since. */
  boolean hasSameServersAs(Topology earlier) {
    return map.epoch() == earlier.map.epoch()
        && servers(Node::isAvailable).equals(earlier.servers(Node::isAvailable))
        && servers(Node::isTakingInventory).equals(earlier.servers(Node::isTakingInventory));
  }

  /**
   * Whether a scan of the same rows would come to about the same result as it did then. Copies that
   * have begun since do not matter; the end of those that were pending then does.
   */
  boolean resembles(Topology earlier) {
    return hasSameServersAs(earlier)
        && mode == earlier.mode
        && (earlier.isSettled() || !isSettled())
        && IntStream.range(0, nodes.size())
            .allMatch(i -> hasSimilarSpace(nodes.get(i), earlier.nodes.get(i)));
  }

  private static boolean hasSimilarSpace(Node now, Node earlier) {
    return Math.abs(now.fillPercent() - earlier.fillPercent()) < 1
        && (now.freeBytesBelow(RepairPlanner.FILL_MAX_URGENT) > 0)
            == (earlier.freeBytesBelow(RepairPlanner.FILL_MAX_URGENT) > 0);
  }
}
