package io.distfs.server.repair;

import io.distfs.rules.row.BlockRow;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.id.ServerId;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Why a block that needs an action gets none. Immutable.
 *
 * @param reason cause and remedy, for the log and for {@code distfs status}
 * @param lasting whether it takes an administrator; else it ends when a server returns or is marked
 *     out
 */
record Obstacle(String reason, boolean lasting) {
  /**
   * For a block with too few replicas on servers that stay, for which the planner has no action.
   */
  static Obstacle of(BlockRow row, Topology cluster) {
    List<Node> holders = cluster.holders(row.info());
    holders.addAll(cluster.nodes(row.siblings()));
    if (!cluster.hasSource(row)) {
      return new Obstacle(
          row.siblings().isEmpty()
              ? "no running server has a replica of some blocks; start the missing servers"
              : "too few running servers have shards of some blocks; start the missing servers",
          holders.stream().noneMatch(Node::isSilent));
    }
    List<ServerId> silent = cluster.servers(Node::isSilent);
    if (!silent.isEmpty()) {
      return new Obstacle("waiting for unresponsive " + names(silent), false);
    }
    List<ServerId> full = cluster.servers(node -> node.isWritable() && !holders.contains(node));
    if (!full.isEmpty()) {
      return new Obstacle(
          names(full)
              + (full.size() == 1 ? " is" : " are")
              + " too full for more replicas; delete files, or add capacity or a server",
          cluster.isSettled());
    }
    int inService = cluster.servers(Node::isWritable).size();
    boolean isLasting = !cluster.any(node -> node.state().out() && node.isAvailable());
    if (row.info().location() instanceof Location.Shard(Stripe stripe)) {
      return new Obstacle(
          "no server for a shard: %s needs %d servers, with %d in service; start or add a server, or set another class"
              .formatted(stripe.code(), stripe.code().shards(), inService),
          isLasting);
    }
    return new Obstacle(
        "no server for another replica: "
            + cluster.wanted()
            + " replicas are wanted, with "
            + inService
            + " in service; start or add a server, or lower 'distfs copies'",
        isLasting);
  }

  /** As in "server 3" or "servers 3, 4". */
  static String names(List<ServerId> servers) {
    return servers.stream()
        .map(ServerId::toString)
        .collect(Collectors.joining(", ", servers.size() == 1 ? "server " : "servers ", ""));
  }
}
