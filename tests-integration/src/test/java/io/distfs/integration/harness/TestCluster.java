package io.distfs.integration.harness;

import io.distfs.client.admin.AdminClient;
import io.distfs.rules.row.Level;
import io.distfs.server.cluster.Formatter;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** A formatted cluster of server processes on loopback, in one folder. Not thread-safe. */
public final class TestCluster implements AutoCloseable {
  /** Enough for every test that does not fill the disk. */
  public static final String CAPACITY = "8GiB";

  private static final Duration LEADER_LIMIT = Duration.ofMinutes(2);

  private final List<ServerProcess> servers = new ArrayList<>();

  private TestCluster() {}

  /** Formats and starts a cluster below the folder. */
  public static TestCluster start(Path folder, int count) {
    return start(folders(folder, count), CAPACITY, List.of());
  }

  /** What lets local mounts of 0.4.0 and earlier in, which cannot prove the local secret. */
  public static final String ADMITS_RELEASED_MOUNTS = "other-users: allowed";

  /** As {@link #start(Path, int)}, with {@link #ADMITS_RELEASED_MOUNTS}. */
  public static TestCluster admittingReleasedMounts(Path folder, int count) {
    return start(folders(folder, count), CAPACITY, List.of(), ADMITS_RELEASED_MOUNTS);
  }

  /** As {@link #start(Path, int)}, where every other server has two disks. */
  public static TestCluster startWithDisks(Path folder, int count) {
    return start(
        folders(folder, count),
        CAPACITY,
        List.of(),
        servers -> {
          for (int i = 0; i < count; i += 2) {
            servers.get(i).addDisks();
          }
        });
  }

  private static List<Path> folders(Path folder, int count) {
    return IntStream.rangeClosed(1, count).mapToObj(i -> folder.resolve("server" + i)).toList();
  }

  /**
   * Formats and starts one server in each folder.
   *
   * @param prefix command the servers run under, such as strace; usually empty
   * @param settings further lines of their configuration
   */
  public static TestCluster start(
      List<Path> folders, String capacity, List<String> prefix, String... settings) {
    return start(
        folders,
        capacity,
        prefix,
        servers -> servers.forEach(one -> one.configure(List.of(settings))));
  }

  private static TestCluster start(
      List<Path> folders,
      String capacity,
      List<String> prefix,
      Consumer<List<ServerProcess>> setUp) {
    List<HostPort> addresses =
        Ports.free(folders.size()).stream().map(port -> new HostPort("127.0.0.1", port)).toList();
    TestCluster cluster = of(folders, addresses, capacity, prefix);
    setUp.accept(cluster.servers);
    cluster.format(addresses);
    cluster.servers.forEach(ServerProcess::start);
    cluster.awaitLeader();
    return cluster;
  }

  /**
   * As {@link #start(List, String, List, String...)} at these addresses, neither formatted nor
   * started.
   */
  public static TestCluster of(
      List<Path> folders, List<HostPort> addresses, String capacity, List<String> prefix) {
    TestCluster cluster = new TestCluster();
    for (int i = 0; i < folders.size(); i++) {
      cluster.servers.add(new ServerProcess(folders.get(i), addresses.get(i), capacity, prefix));
    }
    return cluster;
  }

  /** All servers. */
  public List<ServerProcess> servers() {
    return servers;
  }

  /** Addresses of all servers, as {@code --servers} takes them. */
  public String addresses() {
    return servers.stream().map(ServerProcess::address).collect(Collectors.joining(","));
  }

  /** kill -9 of all at once. */
  public void killAll() {
    List<ServerProcess> running = servers.stream().filter(ServerProcess::isStarted).toList();
    // One kill(1) for all: as close to the same moment as a test can come.
    List<String> command = new ArrayList<>(List.of("kill", "-9"));
    running.forEach(server -> command.add(Long.toString(server.pid())));
    Shell.ok(command);
    running.forEach(ServerProcess::kill);
  }

  /** Returns when a majority has a leader that answers. */
  public void awaitLeader() {
    ClusterState _ = led();
  }

  /** The one that leads, when there is one. */
  public ServerProcess leader() {
    ClusterState state = led();
    ServerInfo leading =
        Objects.requireNonNull(state.map().server(Objects.requireNonNull(state.leader())));
    return servers.stream()
        .filter(server -> server.address().equals(leading.address().toString()))
        .findFirst()
        .orElseThrow();
  }

  private ClusterState led() {
    List<HostPort> addresses =
        servers.stream().map(server -> HostPort.parse(server.address())).toList();
    try (AdminClient client = new AdminClient(addresses)) {
      return Awaitility.await()
          .atMost(LEADER_LIMIT)
          .ignoreExceptionsInstanceOf(FsException.class)
          .until(client::clusterState, told -> !told.reports().isEmpty());
    }
  }

  /** Starts those that do not run. */
  public void startAll() {
    servers.stream().filter(server -> !server.isStarted()).forEach(ServerProcess::start);
  }

  /** Kills what still runs. */
  @Override
  public void close() {
    servers.stream().filter(ServerProcess::isStarted).forEach(ServerProcess::kill);
  }

  /** As {@code distfs-server format} does, without the start of a JVM for each server. */
  private void format(List<HostPort> addresses) {
    ClusterMap map = Formatter.newCluster(addresses, 0, Instant.now());
    for (int i = 0; i < servers.size(); i++) {
      Formatter.format(servers.get(i).data(), map, Level.HIGHEST, new ServerId(i + 1));
    }
  }
}
