package io.distfs.server.repair;

import io.distfs.rules.row.BlockRow;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.id.ServerId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Picks the next action for one block. Pure. Safety does not rest on it: the state machine checks
 * each action against {@link io.distfs.rules.apply.ReplicaInvariant}.
 *
 * <p>The ring only chooses among targets. A replica is never moved because the ring would place it
 * elsewhere.
 */
final class RepairPlanner {
  /** Taking over another server's replicas fills none beyond this percentage: writes need space. */
  static final int FILL_MAX = 90;

  /**
   * The limit for a last replica, and for one that a write left out, which writes could have
   * placed.
   */
  static final int FILL_MAX_URGENT = 95;

  /** One new, empty server must not limit the speed of healing. */
  private static final int HEAL_TARGETS_MIN = 4;

  private static final Comparator<Node> BY_FILL = Comparator.comparingDouble(Node::fillPercent);

  private final BlockRow row;
  private final Topology cluster;
  private final Hints hints;
  private final List<Node> listed;
  private final List<Node> good;
  private final int wanted;

  /** Of a shard: the servers of the other shards. */
  private final List<Node> siblings;

  private final @Nullable Node stray;

  private RepairPlanner(BlockRow row, Topology cluster, Hints hints) {
    this.row = row;
    this.cluster = cluster;
    this.hints = hints;
    this.listed = cluster.holders(row.info());
    this.good = cluster.goodHolders(row);
    this.wanted = row.wanted(cluster.wanted());
    this.siblings = cluster.nodes(row.siblings());
    Node reported = cluster.node(hints.stray());
    this.stray = reported == null || listed.contains(reported) ? null : reported;
  }

  /** The next action; null if the block needs none, or none is possible now. */
  static @Nullable Action plan(BlockRow row, Topology cluster, Hints hints) {
    return new RepairPlanner(row, cluster, hints).next().orElse(null);
  }

  private Optional<Action> next() {
    if (row.info().location().isMoved()) {
      return dropStray();
    }
    if (good.size() < wanted) {
      return heal();
    }

    List<Node> staying = new ArrayList<>(good);
    staying.removeIf(node -> node.state().draining());
    if (staying.size() < wanted) {
      return drain(staying);
    }
    if (listed.size() > wanted || stray != null) {
      return trim(staying);
    }
    return separateDomains().or(this::balance);
  }

  /** The server of the stray verifies the moved form first. */
  private Optional<Action> dropStray() {
    return Optional.ofNullable(stray)
        .filter(node -> canOrder(node) && row.isMovedWhole(cluster::counts))
        .map(node -> action(Priority.SURPLUS, List.of(node), List.of(node)));
  }

  private boolean isShard() {
    return row.info().location() instanceof Location.Shard;
  }

  private Optional<Action> heal() {
    int redundancy = cluster.redundancy(row);
    Priority priority = Priority.ofShortage(redundancy);
    if (isShard()
        && stray != null
        && stray.isWritable()
        && canOrder(stray)
        && !siblings.contains(stray)) {
      return Optional.of(action(priority, List.of(stray), listed));
    }
    // Needs no source: a block file that was unreadable may be back.
    Optional<Node> inPlace =
        listed.stream()
            .filter(node -> !good.contains(node) && node.counts() && canOrder(node))
            .findFirst();
    if (inPlace.isPresent()) {
      return inPlace.map(node -> action(priority, List.of(node), List.of()));
    }
    if (!isShard()
        && stray != null
        && stray.counts()
        && canOrder(stray)
        && listed.size() < BlockInfo.REPLICAS_MAX) {
      return Optional.of(action(priority, List.of(stray), List.of()));
    }
    // A bad or unreachable replica is kept for as long as the row has no more than it wants.
    List<Node> replaced =
        listed.size() < wanted
            ? List.of()
            : listed.stream().filter(node -> !good.contains(node)).limit(1).toList();
    int fillMax = redundancy <= 1 || replaced.isEmpty() ? FILL_MAX_URGENT : FILL_MAX;
    List<Node> candidates = candidates(good, fillMax);
    return onRing(
            redundancy <= 1
                ? candidates
                : emptiest(candidates, Topology.SPREAD_START, HEAL_TARGETS_MIN))
        .map(node -> action(priority, List.of(node), replaced));
  }

  private Optional<Action> drain(List<Node> staying) {
    Optional<Node> damaged =
        listed.stream()
            .filter(node -> !good.contains(node) && node.isWritable() && canOrder(node))
            .findFirst();
    List<Node> draining = good.stream().filter(node -> !staying.contains(node)).toList();
    return damaged
        .map(node -> action(Priority.DRAIN, List.of(node), List.of()))
        .or(
            () ->
                moveTarget(staying)
                    .map(
                        node ->
                            action(
                                Priority.DRAIN,
                                List.of(node),
                                List.of(replacedBy(node, draining)))));
  }

  /**
   * The replica in the target's own domain goes first, or the block would be in one domain fewer
   * until the next move.
   */
  private static Node replacedBy(Node target, List<Node> draining) {
    return draining.stream().filter(target::failsWith).findFirst().orElse(draining.getFirst());
  }

  private Optional<Action> trim(List<Node> staying) {
    if (!staying.stream().allMatch(this::canOrder)) {
      return Optional.empty();
    }
    List<Node> kept = new ArrayList<>(staying);
    while (kept.size() > wanted) {
      kept.remove(
          Collections.max(
              kept,
              Comparator.comparing((Node node) -> sharesDomain(node, kept))
                  .thenComparing(BY_FILL)));
    }
    List<Node> dropped =
        Stream.concat(listed.stream(), Stream.ofNullable(stray))
            .filter(node -> !kept.contains(node))
            .toList();
    return Optional.of(action(Priority.SURPLUS, kept, dropped));
  }

  private Optional<Action> separateDomains() {
    if (isShard()) {
      Node from = good.getFirst();
      return siblingsBeside(from) == 0 || cluster.any(Node::isSilent)
          ? Optional.empty()
          : moveTarget(List.of())
              .filter(to -> siblingsBeside(to) < siblingsBeside(from))
              .map(to -> action(Priority.DOMAIN, List.of(to), good));
    }
    return good.stream()
        .filter(node -> sharesDomain(node, good))
        .max(BY_FILL)
        .filter(_ -> !cluster.any(Node::isSilent))
        .flatMap(
            from ->
                moveTarget(good)
                    .filter(to -> !sharesDomain(to, good))
                    .map(to -> action(Priority.DOMAIN, List.of(to), List.of(from))));
  }

  private Optional<Action> balance() {
    if (cluster.mode() != Topology.Mode.BALANCING || cluster.any(Node::isSilent)) {
      return Optional.empty();
    }
    List<Node> targets =
        cluster.nodes().stream().filter(node -> canTake(node, FILL_MAX)).sorted(BY_FILL).toList();
    return good.stream()
        .sorted(BY_FILL.reversed())
        .flatMap(
            from ->
                targets.stream()
                    .filter(to -> evensOut(from, to) && keepsDomains(from, to))
                    .map(to -> action(Priority.BALANCE, List.of(to), List.of(from))))
        .findFirst();
  }

  /**
   * The target never becomes the fuller one, so a rebalance ends. Pending bytes count twice until
   * the next report, so a server that is receiving gives nothing away, and the reverse.
   */
  private boolean evensOut(Node from, Node to) {
    int bytes = row.info().length();
    return from.incomingBytes() == 0
        && to.outgoingBytes() == 0
        && from.fillPercent() - to.fillPercent() > Topology.SPREAD_STOP
        && to.fillPercentWith(bytes) <= from.fillPercentWith(-bytes);
  }

  /** How many other shards would fail with this server's domain. */
  private long siblingsBeside(Node node) {
    return siblings.stream().filter(node::failsWith).count();
  }

  private boolean keepsDomains(Node from, Node to) {
    if (isShard()) {
      return siblingsBeside(to) <= siblingsBeside(from);
    }
    return !sharesDomain(to, good) || sharesDomain(from, good) || to.failsWith(from);
  }

  private Optional<Node> moveTarget(List<Node> others) {
    return onRing(emptiest(candidates(others, FILL_MAX), Topology.SPREAD_STOP, 1));
  }

  /**
   * The servers within so many points of the lowest fill level: what goes to a fuller one, a
   * rebalance copies again.
   */
  private static List<Node> emptiest(List<Node> nodes, int points, int countMin) {
    List<Node> sorted = nodes.stream().sorted(BY_FILL).toList();
    long near =
        sorted.stream()
            .filter(node -> node.fillPercent() <= sorted.getFirst().fillPercent() + points)
            .count();
    return sorted.stream().limit(Math.max(near, countMin)).toList();
  }

  /** The servers that can take a replica, outside the others' domains if possible. */
  private List<Node> candidates(List<Node> others, int fillMax) {
    if (!cluster.hasSource(row)) {
      return List.of();
    }
    List<Node> able = cluster.nodes().stream().filter(node -> canTake(node, fillMax)).toList();
    long fewest = able.stream().mapToLong(this::siblingsBeside).min().orElse(0);
    List<Node> apart =
        able.stream()
            .filter(node -> !sharesDomain(node, others) && siblingsBeside(node) == fewest)
            .toList();
    return apart.isEmpty() ? able : apart;
  }

  /** The first of these servers on the ring. */
  private Optional<Node> onRing(List<Node> candidates) {
    List<ServerId> ids = candidates.stream().map(Node::id).toList();
    return ids.isEmpty()
        ? Optional.empty()
        : Optional.ofNullable(
            cluster.node(cluster.ring().replicas(row.block(), 1, ids::contains).getFirst()));
  }

  private boolean canTake(Node node, int fillMax) {
    return node.isWritable()
        && canOrder(node)
        && !row.info().servers().contains(node.id())
        && !siblings.contains(node)
        && node.freeBytesBelow(fillMax) >= row.info().length();
  }

  private boolean canOrder(Node node) {
    return node.isAvailable() && !hints.failed().contains(node.id());
  }

  private static boolean sharesDomain(Node node, List<Node> others) {
    for (Node other : others) {
      if (node.failsWith(other)) {
        return true;
      }
    }
    return false;
  }

  /** Every action also drops the servers that have left the map. */
  private Action action(Priority priority, List<Node> targets, List<Node> dropped) {
    Stream<ServerId> gone = row.info().servers().stream().filter(id -> cluster.node(id) == null);
    return new Action(
        priority,
        row,
        targets.stream().map(Node::id).toList(),
        Stream.concat(dropped.stream().map(Node::id), gone).toList());
  }
}
