package io.distfs.integration.simulation;

import io.distfs.client.call.Waiting;
import io.distfs.integration.simulation.Scenario.Knob;
import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.server.assembly.ServerParts;
import io.distfs.server.cluster.Formatter;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.FsException;
import io.distfs.shared.file.DirectoryTree;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The machines of one run, with the network and the log between them. */
final class Cluster {
  private static final int FIRST_PORT = 7400;
  private static final int SERVERS_MAX = 7;
  private static final Duration POLL_MIN = Duration.ofMillis(10);
  private static final Duration POLL_MAX = Duration.ofSeconds(2);

  final Simulator simulator;
  final Scenario scenario;
  final Path directory;
  final Coverage coverage;
  final SimulatedNetwork network;
  final SimulatedLog log;
  final Witness witness;
  final MissedChanges missedChanges;
  final Troubles troubles;
  final List<SimulatedServer> servers = new ArrayList<>();
  final List<SimulatedMount> mounts = new ArrayList<>();

  /** Drains and losses of servers come one at a time, as from a careful administrator. */
  final Semaphore changeOfMembers = new Semaphore(1);

  /** By how much the servers' clocks are ahead of the simulator's. */
  Duration skipped = Duration.ZERO;

  private final ClusterMap born;
  private final RandomGenerator skews;
  private final Supplier<ServerParts> bugs;

  Cluster(
      Simulator simulator,
      Scenario scenario,
      Path directory,
      Coverage coverage,
      Supplier<ServerParts> bugs) {
    this(simulator, scenario, directory, coverage, bugs, null);
  }

  /**
   * With an original, it has that one's identity and bucket, but a network and a log of its own.
   */
  private Cluster(
      Simulator simulator,
      Scenario scenario,
      Path directory,
      Coverage coverage,
      Supplier<ServerParts> bugs,
      @Nullable Cluster original) {
    this.simulator = simulator;
    this.scenario = scenario;
    this.directory = directory;
    this.coverage = coverage;
    this.bugs = bugs;
    skews = simulator.stream("skews");
    troubles = new Troubles(simulator, scenario);
    network =
        new SimulatedNetwork(
            simulator,
            scenario.get(Knob.LATENCY_MICROS) * 1_000L,
            scenario.has(Knob.REMOTE),
            original == null ? new SimulatedBucket() : original.network.bucket);
    born =
        original != null
            ? original.born
            : Formatter.newCluster(
                addresses(scenario.get(Knob.SERVERS)),
                scenario.get(Knob.REPLICAS),
                Scheduler.current().now());
    witness = new Witness(simulator, born, scenario.get(Knob.LEVEL), coverage);
    missedChanges = new MissedChanges(this);
    Set<ServerId> founders =
        born.servers().stream().map(ServerInfo::id).collect(Collectors.toSet());
    log =
        new SimulatedLog(
            network, founders, scenario.get(Knob.FSYNC_MICROS) * 1_000L, witness::apply);
  }

  /** Running servers without faults, for a test. The knobs are lines of a {@link Scenario}. */
  static Cluster started(SimulatedNetwork network, Path directory, String knobs) {
    Cluster cluster =
        new Cluster(
            network.simulator,
            Scenario.parse(knobs),
            directory,
            new Coverage(false),
            () -> ServerParts.USUAL);
    cluster.startServers();
    return cluster;
  }

  static HostPort address(int number) {
    return new HostPort("127.0.0.1", FIRST_PORT + number);
  }

  private static List<HostPort> addresses(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(Cluster::address).toList();
  }

  /** Of all machines, as clients are configured. */
  List<HostPort> addresses() {
    return addresses(servers.size());
  }

  void startServers() {
    for (ServerInfo founder : born.servers()) {
      SimulatedServer server = addServer();
      Formatter.format(server.data, born, scenario.get(Knob.LEVEL), founder.id());
      server.platform().logFiles.end = log.end();
      server.start();
    }
  }

  boolean hasOnlyFounders() {
    return members().stream()
            .map(server -> server.id)
            .toList()
            .equals(born.servers().stream().map(ServerInfo::id).toList())
        && servers.size() == born.servers().size();
  }

  /** Starts the founders with the metadata as of a log entry, and without their blocks. */
  Cluster imageAt(long index, Duration later) {
    Cluster image =
        new Cluster(simulator, scenario, createDirectory("image"), new Coverage(false), bugs, this);
    image.skipped = skipped.plus(later);
    simulator.after(0, () -> image.log.restore(log, index));
    awaitTrue(() -> image.log.end() == index, "the log of the image");
    image.startServers();
    return image;
  }

  /** Lets that time pass for the servers at once. A negative one is for servers that are down. */
  void skip(Duration time) {
    skipped = skipped.plus(time);
    servers.forEach(server -> server.process().skip(time));
  }

  boolean hasRoomForServer() {
    return servers.size() < SERVERS_MAX;
  }

  SimulatedServer addServer() {
    SimulatedServer server = new SimulatedServer(this, servers.size() + 1, bugs);
    servers.add(server);
    return server;
  }

  List<SimulatedServer> members() {
    return servers.stream().filter(server -> !server.isGone).toList();
  }

  @Nullable SimulatedServer leader() {
    SimulatedMember leader = log.leader();
    return servers.stream()
        .filter(server -> leader != null && server.host.equals(leader.host))
        .findAny()
        .orElse(null);
  }

  Duration drawSkew() {
    int millis = scenario.get(Knob.SKEW_MILLIS);
    return Duration.ofMillis(skews.nextLong(-millis, millis + 1));
  }

  Path createDirectory(String name) {
    try {
      return Files.createDirectories(directory.resolve(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void delete(Path tree) {
    try {
      DirectoryTree.delete(tree);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** An exception ends the run, not the future. */
  static CompletableFuture<Void> inThread(Scheduler process, String name, Runnable task) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    Thread _ =
        process.start(
            ThreadKind.VIRTUAL,
            name,
            () -> {
              task.run();
              done.complete(null);
            });
    return done;
  }

  static void sleep(Duration time) {
    Waiting.pause(time);
  }

  /** Polls until there is a value. */
  static <T> T await(Supplier<@Nullable T> value, String what) {
    AtomicReference<@Nullable T> found = new AtomicReference<>();
    awaitNone(() -> found.updateAndGet(_ -> value.get()) == null ? what : null);
    return Objects.requireNonNull(found.get());
  }

  static void awaitTrue(BooleanSupplier condition, String what) {
    awaitNone(() -> condition.getAsBoolean() ? null : what);
  }

  /** Polls until nothing is named as outstanding. An operating error is such a thing. */
  static void awaitNone(Supplier<@Nullable String> outstanding) {
    Duration patience = Objects.requireNonNull(Simulator.processOfCaller()).simulator().patience;
    long end = Scheduler.current().runningNanos() + patience.toNanos();
    for (Duration pause = POLL_MIN;
        ;
        pause = Collections.min(List.of(POLL_MAX, pause.plus(pause.dividedBy(4))))) {
      String what;
      try {
        what = outstanding.get();
      } catch (FsException e) {
        what = "the end of " + e.getMessage();
      }
      if (what == null) {
        return;
      }
      if (Scheduler.current().runningNanos() - end > 0) {
        throw new Violation(Invariant.LIVENESS, "still waiting for " + what);
      }
      sleep(pause);
    }
  }
}
