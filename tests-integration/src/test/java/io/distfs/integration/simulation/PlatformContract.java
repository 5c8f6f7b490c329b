package io.distfs.integration.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.call.Waiting;
import io.distfs.integration.harness.Ports;
import io.distfs.server.assembly.Platform;
import io.distfs.server.assembly.ServerParts;
import io.distfs.server.cluster.Formatter;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs the same checks on the product's transport and Raft engine, and on their simulated
 * stand-ins. Argument: an empty directory. Exits with status 1 if a check fails.
 */
final class PlatformContract {
  private static final int SERVERS = 3;
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private PlatformContract() {}

  public static void main(String[] arguments) {
    RunLog.install(null);
    Path directory = Path.of(arguments[0]);
    int status = 1;
    try {
      List<HostPort> addresses =
          Ports.free(SERVERS).stream().map(port -> new HostPort("127.0.0.1", port)).toList();
      check(
          Collections.nCopies(SERVERS, ServerParts.USUAL.platform()),
          born(addresses),
          directory.resolve("real"));
      System.out.println("the product's platform keeps the contract");
      for (int seed = 1; seed <= 20; seed++) {
        simulate(seed, directory.resolve("simulated" + seed));
      }
      status = 0;
    } catch (RuntimeException | Error e) {
      e.printStackTrace(System.out);
    }
    Runtime.getRuntime().halt(status);
  }

  private static ClusterMap born(List<HostPort> addresses) {
    return Formatter.newCluster(addresses, SERVERS, Scheduler.current().now());
  }

  private static void simulate(long seed, Path directory) {
    var simulator = new Simulator(seed, new Simulator.Jitter(10, 0), PATIENCE, new Trace(null));
    simulator.run(
        () -> {
          List<HostPort> addresses =
              IntStream.rangeClosed(1, SERVERS).mapToObj(Cluster::address).toList();
          ClusterMap born = born(addresses);
          var network = new SimulatedNetwork(simulator, 200_000, false);
          Set<ServerId> founders =
              born.servers().stream().map(ServerInfo::id).collect(Collectors.toSet());
          var log = new SimulatedLog(network, founders, 500_000, (_, _) -> {});
          addresses.forEach(address -> network.assign(address, new Host(address.toString())));
          check(
              addresses.stream()
                  .<Platform>map(
                      address ->
                          new SimulatedPlatform(
                              network,
                              log,
                              address,
                              new SimulatedDisks(simulator, "disks", 500_000)))
                  .toList(),
              born,
              directory);
        });
  }

  private static void check(List<Platform> platforms, ClusterMap born, Path directory) {
    new TransportContract(platforms.getFirst(), born.servers().getFirst().address()).check();
    new RaftContract(platforms, born, directory).check();
  }

  /** On the caller's clock, real or simulated. */
  static void await(BooleanSupplier condition, String what) {
    long end = Scheduler.current().nanos() + PATIENCE.toNanos();
    while (!condition.getAsBoolean()) {
      assertThat(Scheduler.current().nanos() - end)
          .as("the time after the limit for " + what)
          .isNegative();
      Waiting.pause(Duration.ofMillis(10));
    }
  }

  static RuntimeException failureOf(CompletableFuture<?> call) {
    await(call::isDone, "a failure");
    assertThat(call).isCompletedExceptionally();
    return Waiting.failure(call.exceptionNow());
  }

  static void assertFails(CompletableFuture<?> call, Errno errno) {
    assertThat(failureOf(call))
        .isInstanceOfSatisfying(FsException.class, e -> assertThat(e.errno()).isEqualTo(errno));
  }

  static ByteBuffer number(int value) {
    return ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN).putInt(0, value);
  }
}
