package io.distfs.server.repair;

import io.distfs.rules.row.BlockRow;
import io.distfs.shared.cluster.ShardPlacement;
import io.distfs.shared.fs.Location;
import io.distfs.shared.fs.Stripe;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.RepairStatus;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The totals of one pass over the block table; its size does not depend on the table's. Filled by
 * the repair thread, and read by others only once the pass is complete.
 */
final class Census {
  private final Topology cluster;
  private final long ticket;
  private final boolean hasDomains;
  private final Map<ServerId, Long> listedBytes = new HashMap<>();
  private final Map<ServerId, Long> soleReplicas = new HashMap<>();
  private final Map<Priority, Long> pendingBytes = new EnumMap<>(Priority.class);
  private final Map<Priority, Obstacle> obstacles = new EnumMap<>(Priority.class);
  private long lost;
  private long lastReplica;
  private long underReplicated;
  private long lacking;
  private long inOneDomain;
  private long bytesToCopy;

  /**
   * An empty census.
   *
   * @param cluster as it is when the pass begins
   * @param ticket the number of scan requests made before the pass begins
   */
  Census(Topology cluster, long ticket) {
    this.cluster = cluster;
    this.ticket = ticket;
    this.hasDomains =
        cluster.nodes().stream().map(node -> node.info().failureDomain()).distinct().count() > 1;
  }

  /** Counts a row's replicas. Returns why the block cannot stay as it is, or null if it can. */
  @Nullable Priority count(BlockRow row) {
    if (row.info().location() instanceof Location.Coded(Stripe stripe)) {
      countStripe(stripe);
      return null;
    }
    if (row.info().location() instanceof Location.Stored stored) {
      lost += stored.isBad() ? 1 : 0;
      return null;
    }
    boolean isShard = row.info().location() instanceof Location.Shard;
    int wanted = row.wanted(cluster.wanted());
    long bytes = row.info().length();
    List<Node> holders = cluster.holders(row.info());
    holders.forEach(node -> listedBytes.merge(node.id(), bytes, Long::sum));
    holders.removeIf(node -> row.bad().contains(node.id()));
    if (holders.size() == 1
        && !row.survivesOn(
            server -> !server.equals(holders.getFirst().id()) && cluster.node(server) != null)) {
      soleReplicas.merge(holders.getFirst().id(), 1L, Long::sum);
    }
    List<Node> good = cluster.goodHolders(row);
    if (!isShard && good.stream().filter(Node::isAvailable).count() < wanted) {
      lacking++;
    }
    if (good.size() > 1
        && hasDomains
        && good.stream().skip(1).allMatch(good.getFirst()::failsWith)) {
      inOneDomain++;
    }
    if (good.size() >= wanted) {
      return good.stream().anyMatch(node -> node.state().draining()) ? Priority.DRAIN : null;
    }
    bytesToCopy += bytes * (wanted - good.size());
    if (!isShard) {
      countShortage(good.size());
    }
    return Priority.ofShortage(cluster.redundancy(row));
  }

  /** A coded block counts once for health. The rows of its shards give the work. */
  private void countStripe(Stripe stripe) {
    int spare = stripe.spare(cluster::counts);
    if (spare < stripe.code().parity()) {
      countShortage(Math.max(0, spare + 1));
    }
    if (spare < stripe.code().parity()
        || !cluster.nodes(stripe.servers()).stream().allMatch(Node::isAvailable)) {
      lacking++;
    }
    if (hasDomains
        && spare == stripe.code().parity()
        && !new ShardPlacement(cluster.map(), stripe.code()).fits(stripe.servers())) {
      inOneDomain++;
    }
  }

  private void countShortage(int redundancy) {
    switch (redundancy) {
      case 0 -> lost++;
      case 1 -> lastReplica++;
      default -> underReplicated++;
    }
  }

  /** Counts an action that is possible. */
  void pending(Action action) {
    pendingBytes.merge(action.priority(), (long) action.bytes(), Long::sum);
  }

  /** Keeps the first obstacle of each priority. */
  void blocked(Priority priority, Supplier<Obstacle> obstacle) {
    obstacles.computeIfAbsent(priority, _ -> obstacle.get());
  }

  /** A new census of the rows of both. */
  Census plus(Census other) {
    Census sum = new Census(cluster, ticket);
    sum.add(this);
    sum.add(other);
    return sum;
  }

  private void add(Census other) {
    other.listedBytes.forEach((server, bytes) -> listedBytes.merge(server, bytes, Long::sum));
    other.soleReplicas.forEach((server, count) -> soleReplicas.merge(server, count, Long::sum));
    other.pendingBytes.forEach((priority, bytes) -> pendingBytes.merge(priority, bytes, Long::sum));
    other.obstacles.forEach(obstacles::putIfAbsent);
    lost += other.lost;
    lastReplica += other.lastReplica;
    underReplicated += other.underReplicated;
    lacking += other.lacking;
    inOneDomain += other.inOneDomain;
    bytesToCopy += other.bytesToCopy;
  }

  Topology cluster() {
    return cluster;
  }

  long ticket() {
    return ticket;
  }

  /** Bytes of the blocks whose rows list the server. */
  long listedBytes(ServerId server) {
    return listedBytes.getOrDefault(server, 0L);
  }

  /** Blocks of which the server has the only intact replica. */
  long soleReplicas(ServerId server) {
    return soleReplicas.getOrDefault(server, 0L);
  }

  /** Bytes of the blocks for which an action of one of these priorities is possible. */
  long pendingBytes(Set<Priority> priorities) {
    return priorities.stream().mapToLong(each -> pendingBytes.getOrDefault(each, 0L)).sum();
  }

  boolean hasPending() {
    return !pendingBytes.isEmpty();
  }

  /** The most urgent obstacle among these priorities, or null. */
  @Nullable Obstacle obstacle(Set<Priority> priorities) {
    return obstacles.entrySet().stream()
        .filter(entry -> priorities.contains(entry.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(null);
  }

  List<Obstacle> obstacles() {
    return List.copyOf(obstacles.values());
  }

  /** Blocks with too few good replicas on servers that are up. */
  long lacking() {
    return lacking;
  }

  /**
   * Blocks whose replicas all lie in one of several failure domains, or more shards than can be
   * lost.
   */
  long inOneDomain() {
    return inOneDomain;
  }

  /** The shortage, counting the replicas of silent servers as present. */
  RepairStatus status(long bytesPerSecond) {
    return new RepairStatus(lost, lastReplica, underReplicated, bytesToCopy, bytesPerSecond);
  }
}
