package io.distfs.server.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.ServerState;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.ring.Ring;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The real planner on 32 servers in four racks, the largest four times the smallest. Every change
 * is checked for redundancy, and the copies are compared with a lower bound that ignores which
 * blocks can go where.
 */
class LargeClusterTest {
  private static final int SERVERS = 32;
  private static final int RACKS = 4;
  private static final int REPLICAS = 3;
  private static final double OVERHEAD_MAX = 1.25;
  private static final int SEEDS = Integer.getInteger("distfs.repair.seeds", 2);

  private SimulatedCluster cluster = new SimulatedCluster();

  static IntStream seeds() {
    return IntStream.range(0, SEEDS);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void twoServersAreAddedToEachRack(int seed) {
    build(seed);
    fill(0.75, id -> id.value() <= 24);
    converge("servers added");
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void fourthRackIsAdded(int seed) {
    build(seed);
    fill(0.6, id -> id.value() % RACKS != 0);
    converge("rack added");
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void oneServerDiesAndTwoAreDrainedWhileFourAreAdded(int seed) {
    build(seed);
    fill(0.7, id -> id.value() <= 28);
    cluster.server(1).running = false;
    cluster.setState(1, ServerState.NORMAL.withOut(true));
    cluster.setState(2, ServerState.NORMAL.withDraining(true));
    cluster.setState(3, ServerState.NORMAL.withDraining(true));
    converge("servers exchanged");
  }

  /**
   * Sizes vary within each rack. No rack may exceed a third of the space, or it could not be
   * filled.
   */
  private void build(int seed) {
    Random random = new Random(seed);
    long[] capacities =
        IntStream.range(0, SERVERS)
            .mapToLong(i -> 250 + (i / RACKS + i + seed) % 4 * 200L + random.nextInt(150))
            .toArray();
    cluster = new SimulatedCluster(capacities);
    for (int id = 1; id <= SERVERS; id++) {
      cluster.server(id).domain = "rack" + id % RACKS;
      cluster.server(id).weight = (int) capacities[id - 1] / 10;
    }
  }

  /** Places blocks as mounts do. */
  private void fill(double share, Predicate<ServerId> present) {
    Ring ring = Ring.of(cluster.map());
    long blocks =
        (long)
            (share
                * servers(present).stream().mapToLong(server -> server.capacity).sum()
                / REPLICAS);
    List<List<ServerId>> rows =
        LongStream.rangeClosed(1, blocks)
            .mapToObj(block -> ring.replicas(new BlockId(block), REPLICAS, present))
            .toList();
    cluster.fill(blocks, block -> rows.get((int) block - 1));
  }

  private void converge(String scenario) {
    long minimum = copiesMin();
    cluster.onChange =
        (before, after) -> {
          assertThat(reachable(after).count()).isGreaterThanOrEqualTo(reachable(before).count());
          assertThat(racks(after)).isGreaterThanOrEqualTo(racks(before));
        };

    cluster.run(60);

    long copies = cluster.ordersSent;
    System.out.printf(
        "%s: %d copies, at least %d needed: %.3f%n",
        scenario, copies, minimum, (double) copies / minimum);
    assertThat(cluster.progress().cluster().spreadPercent())
        .isLessThanOrEqualTo(Topology.SPREAD_STOP);
    assertThat(cluster.rowsAfter(new BlockId(0), Integer.MAX_VALUE))
        .allMatch(
            row -> racks(row) == REPLICAS && row.info().servers().stream().allMatch(this::stays));
    assertThat(copies).isBetween(minimum, (long) (OVERHEAD_MAX * minimum));
    cluster.run(10);
    assertThat(cluster.ordersSent).as("at rest").isEqualTo(copies);
  }

  /**
   * The fewest copies that empty the departing servers and bring the others into any band of five
   * points: each copy takes one replica from above the band at best, and adds one below it.
   */
  private long copiesMin() {
    long departing = servers(id -> !stays(id)).stream().mapToLong(server -> server.stored).sum();
    List<SimulatedCluster.Server> staying = servers(this::stays);
    double best = Double.MAX_VALUE;
    for (int step = 0; step <= 10_000; step++) {
      double low = step / 10_000.0;
      double above = 0;
      double below = 0;
      for (SimulatedCluster.Server server : staying) {
        above +=
            Math.max(0, server.stored - server.capacity * (low + Topology.SPREAD_STOP / 100.0));
        below += Math.max(0, server.capacity * low - server.stored);
      }
      best = Math.min(best, Math.max(departing + above, below));
    }
    return (long) best;
  }

  private boolean stays(ServerId server) {
    return cluster.states().of(server).acceptsBlocks();
  }

  private List<SimulatedCluster.Server> servers(Predicate<ServerId> condition) {
    return IntStream.rangeClosed(1, SERVERS)
        .filter(id -> condition.test(new ServerId(id)))
        .mapToObj(cluster::server)
        .toList();
  }

  private Stream<SimulatedCluster.Server> reachable(BlockRow row) {
    return row.info().servers().stream()
        .map(id -> cluster.server(id.value()))
        .filter(server -> server.running);
  }

  private long racks(BlockRow row) {
    return reachable(row).map(server -> server.domain).distinct().count();
  }
}
