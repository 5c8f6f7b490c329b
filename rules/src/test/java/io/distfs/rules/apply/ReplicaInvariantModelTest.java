package io.distfs.rules.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.ServerStates;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.HealingChange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Explores every interleaving of orders, commits and deletions for one block with two replicas on
 * three servers. The planner is an adversary that proposes any update, two at a time, as a deposed
 * and a new leader might. One replica may be destroyed at any moment.
 */
class ReplicaInvariantModelTest {
  private static final int ACTIONS = 2;
  private static final int IN_FLIGHT_MAX = 2;

  // Sets of servers are bit masks.
  private static final int ALL = 0b111;
  private static final List<Integer> EACH = List.of(0b001, 0b010, 0b100);

  private static final ClusterMap MAP =
      new ClusterMap(
          Clusters.ofThree().cluster(), 1, Clusters.CREATED, 2, Clusters.ofThree().servers());

  enum Bug {
    NONE,
    VERSION_NOT_COMPARED,
    DELETIONS_NOT_AWAITED,
    TRIM_WITHOUT_VERIFICATION
  }

  /**
   * An action in flight.
   *
   * @param unconfirmed targets that have yet to carry out their order
   * @param awaited targets with a deletion that was queued when the action was planned
   */
  private record Flight(
      BlockRow planned,
      int targets,
      int dropped,
      int unconfirmed,
      int awaited,
      boolean afterFault) {
    Flight confirmedBy(int server) {
      return new Flight(planned, targets, dropped, unconfirmed & ~server, awaited, afterFault);
    }

    Flight deletedOn(int server) {
      return new Flight(planned, targets, dropped, unconfirmed, awaited & ~server, afterFault);
    }
  }

  /**
   * Which servers store the block, have its deletion queued, and lost it by the fault.
   *
   * @param excused the same as {@code destroyed}, until an action is planned that claims to verify
   *     that replica and is committed
   */
  private record Disks(int stored, int queued, int destroyed, int excused) {}

  private record World(BlockRow row, Disks disks, List<Flight> flights, int actionsLeft) {
    /** Only the fault takes a listed replica, and it never takes the last. */
    boolean isSafe() {
      int listed = mask(row.info().servers());
      int durable = listed & disks.stored() & ~disks.queued();
      return durable != 0
          && Integer.bitCount(listed) >= MAP.replicas()
          && (listed & ~durable & ~disks.excused()) == 0;
    }

    World with(Disks next, Stream<Flight> nextFlights) {
      return new World(row, next, nextFlights.toList(), actionsLeft);
    }
  }

  @Test
  void noInterleavingLosesAListedReplica() {
    Set<World> seen = new HashSet<>();
    assertThat(firstUnsafe(Bug.NONE, ACTIONS, seen)).isNull();
    assertThat(seen)
        .as("replicas were moved")
        .anyMatch(
            world ->
                mask(world.row().info().servers()) == 0b110 && world.disks().stored() == 0b110);
  }

  @Test
  @Tag("full")
  void neitherDoesALongerOne() {
    assertThat(firstUnsafe(Bug.NONE, ACTIONS + 1, new HashSet<>())).isNull();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void injectedBugLosesOne(Bug bug) {
    assertThat(firstUnsafe(bug, ACTIONS, new HashSet<>())).isNotNull();
  }

  private static @Nullable World firstUnsafe(Bug bug, int actions, Set<World> seen) {
    BlockRow row =
        new BlockRow(new BlockInfo(new BlockId(1), 1, 0, servers(0b011), 2), 0, List.of());
    Deque<World> open =
        new ArrayDeque<>(List.of(new World(row, new Disks(0b011, 0, 0, 0), List.of(), actions)));
    Consumer<World> next =
        world -> {
          if (seen.add(world)) {
            open.push(world);
          }
        };
    while (!open.isEmpty()) {
      World world = open.pop();
      if (!world.isSafe()) {
        return world;
      }
      plan(world, bug, next);
      for (int server : EACH) {
        actOn(server, world, next);
      }
      world.flights().stream()
          .filter(flight -> flight.unconfirmed() == 0)
          .forEach(flight -> next.accept(commit(world, flight, bug)));
    }
    return null;
  }

  private static void plan(World world, Bug bug, Consumer<World> next) {
    if (world.actionsLeft() == 0 || world.flights().size() == IN_FLIGHT_MAX) {
      return;
    }
    int listed = mask(world.row().info().servers());
    for (int targets = 1; targets < ALL; targets++) {
      for (int dropped = 0; dropped < ALL; dropped++) {
        if ((targets & dropped) == 0) {
          boolean skipsOrders =
              bug == Bug.TRIM_WITHOUT_VERIFICATION
                  && dropped != 0
                  && Integer.bitCount(targets) == MAP.replicas();
          int awaited =
              bug == Bug.DELETIONS_NOT_AWAITED ? 0 : targets & ~listed & world.disks().queued();
          Flight flight =
              new Flight(
                  world.row(),
                  targets,
                  dropped,
                  skipsOrders ? targets & ~listed : targets,
                  awaited,
                  world.disks().destroyed() != 0);
          next.accept(
              new World(
                  world.row(),
                  world.disks(),
                  Stream.concat(world.flights().stream(), Stream.of(flight)).toList(),
                  world.actionsLeft() - 1));
        }
      }
    }
  }

  private static void actOn(int server, World world, Consumer<World> next) {
    Disks disks = world.disks();
    if ((disks.queued() & server) != 0) {
      next.accept(
          world.with(
              new Disks(
                  disks.stored() & ~server,
                  disks.queued() & ~server,
                  disks.destroyed(),
                  disks.excused()),
              world.flights().stream().map(flight -> flight.deletedOn(server))));
    }
    if (disks.destroyed() == 0 && (disks.stored() & server) != 0) {
      next.accept(
          world.with(
              new Disks(disks.stored() & ~server, disks.queued(), server, server),
              world.flights().stream()));
    }
    if ((disks.destroyed() & ~disks.stored() & server) != 0) {
      next.accept(
          new World(
              world.row().withBad(servers(server).getFirst()),
              disks,
              world.flights(),
              world.actionsLeft()));
    }
    for (Flight flight : world.flights()) {
      if ((flight.unconfirmed() & ~flight.awaited() & server) != 0) {
        next.accept(
            world.with(
                new Disks(
                    disks.stored() | server, disks.queued(), disks.destroyed(), disks.excused()),
                world.flights().stream()
                    .map(each -> each.equals(flight) ? each.confirmedBy(server) : each)));
      }
    }
  }

  private static World commit(World world, Flight flight, Bug bug) {
    BlockRow row = world.row();
    boolean sameList = row.info().servers().equals(flight.planned().info().servers());
    long version =
        bug == Bug.VERSION_NOT_COMPARED && sameList ? row.version() : flight.planned().version();
    var update =
        new HealingChange.ReplicaUpdate(
            row.block(), version, servers(flight.targets()), servers(flight.dropped()));
    ReplicaInvariant.Accepted accepted =
        ReplicaInvariant.apply(row, update, MAP, ServerStates.NORMAL);
    List<Flight> others = new ArrayList<>(world.flights());
    others.remove(flight);
    Disks disks = world.disks();
    int excused = flight.afterFault() ? disks.excused() & ~flight.targets() : disks.excused();
    return accepted == null
        ? world.with(disks, others.stream())
        : new World(
            accepted.row(),
            new Disks(
                disks.stored(),
                disks.queued() | mask(accepted.deletions()),
                disks.destroyed(),
                excused),
            others,
            world.actionsLeft());
  }

  private static int mask(List<ServerId> servers) {
    return servers.stream().mapToInt(id -> 1 << (id.value() - 1)).sum();
  }

  private static List<ServerId> servers(int mask) {
    return IntStream.rangeClosed(1, EACH.size())
        .filter(id -> (mask & EACH.get(id - 1)) != 0)
        .mapToObj(ServerId::new)
        .toList();
  }
}
