package io.distfs.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.Level;
import io.distfs.server.assembly.LiveSettings;
import io.distfs.server.assembly.ServerParts;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.Formatter;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.http.Route;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.FreePort;
import io.distfs.shared.transport.Identity;
import io.distfs.shared.transport.NettyRpcClient;
import io.distfs.shared.transport.OtherUsers;
import io.distfs.shared.transport.RpcClient;
import io.distfs.shared.transport.ServerTrust;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Servers in the test's own process, and their clients. One thread configures, starts and stops
 * them; any thread may look them up. A setting applies to the servers that start after it.
 *
 * <pre>{@code
 * try (InProcessCluster cluster = new InProcessCluster(folder).format(3, 3).startAll()) {
 *   TestClient client = cluster.newClient();
 *   cluster.stop(cluster.leader());
 * }
 * }</pre>
 *
 * <p>A server goes by the ID that it was formatted with, even if it rejoins under another.
 */
public final class InProcessCluster implements AutoCloseable {
  private static final Instant CREATED = Instant.ofEpochSecond(1_700_000_000);
  private static final Duration STEP_DOWN_MAX = Duration.ofSeconds(2);

  private final Path folder;
  private final Environment environment;
  private final NavigableMap<ServerId, ServerAssembly> running = new ConcurrentSkipListMap<>();
  private final List<Runnable> clientClosers = new ArrayList<>();
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private @Nullable ClusterMap map;
  private long capacityBytes;
  private long blockFileBytes;
  private Duration session = ServerSettings.SESSION_DEFAULT;
  private Duration patience = Duration.ofSeconds(30);
  private Function<ServerId, LiveSettings> live = _ -> LiveSettings.DEFAULT;
  private Function<ServerId, ServerParts> parts = _ -> ServerParts.USUAL;

  /** What a simulation replaces. The defaults are real sockets and disks. */
  public interface Environment {
    /** The addresses of a new cluster, in the order of its server IDs. */
    default List<HostPort> allocate(int servers) {
      return Stream.generate(FreePort::next).limit(servers).toList();
    }

    /** The parts to start a server with, given the test's. */
    default ServerParts parts(ServerId server, ServerParts wanted) {
      return wanted;
    }

    /** A transport for one client. */
    default RpcClient connect() {
      return new NettyRpcClient(Identity.client(), ServerTrust.own());
    }
  }

  /** The data directories will be in {@code folder}. */
  public InProcessCluster(Path folder) {
    this(folder, new Environment() {});
  }

  public InProcessCluster(Path folder, Environment environment) {
    this.folder = folder;
    this.environment = environment;
  }

  /** A capacity of 64 MiB, in block files of 16 MiB. */
  public InProcessCluster smallDisks() {
    capacityBytes = 64 << 20;
    blockFileBytes = 16 << 20;
    return this;
  }

  public InProcessCluster sessionTimeout(Duration timeout) {
    session = timeout;
    return this;
  }

  /** How long {@link #startAll} and {@link #leader} wait. */
  public InProcessCluster patience(Duration limit) {
    patience = limit;
    return this;
  }

  /** The function is called whenever a server reads its reloadable settings. */
  public InProcessCluster live(Function<ServerId, LiveSettings> ofServer) {
    live = ofServer;
    return this;
  }

  /** The function is called at each start of a server. */
  public InProcessCluster parts(Function<ServerId, ServerParts> ofServer) {
    parts = ofServer;
    return this;
  }

  /** Formats servers with IDs from 1; 0 replicas stands for the default. */
  public InProcessCluster format(int servers, int replicas) {
    return format(servers, replicas, Level.HIGHEST);
  }

  /** The same at a given feature level. */
  public InProcessCluster format(int servers, int replicas, int level) {
    map = Formatter.newCluster(environment.allocate(servers), replicas, CREATED);
    ids().forEach(id -> Formatter.format(data(id), map(), level, id));
    return this;
  }

  /** Starts all servers, and waits until each serves requests. */
  public InProcessCluster startAll() {
    ids().forEach(this::start);
    Polling.untilAsserted(
        patience,
        () -> assertThat(ids()).allSatisfy(id -> assertThat(get(id, "/readyz")).startsWith("ok")));
    return this;
  }

  /** Starts a stopped server, without waiting for a leader. */
  public void start(ServerId id) {
    ServerParts own = environment.parts(id, parts.apply(id));
    running.put(id, ServerAssembly.start(settings(id), own, failure::complete));
  }

  /** Starts it as a version that knows no higher feature level, with the product's own parts. */
  void startKnowing(ServerId id, int levelHighest) {
    running.put(id, ServerAssembly.start(settings(id), levelHighest, failure::complete));
  }

  /** What the server would start with now. */
  public ServerSettings settings(ServerId id) {
    Function<ServerId, LiveSettings> source = live;
    return new ServerSettings(
            data(id),
            address(id),
            capacityBytes,
            blockFileBytes,
            StoreSettings.DEFAULT,
            session,
            OtherUsers.REFUSED)
        .withLive(() -> source.apply(id));
  }

  /** Stops a running server. */
  public void stop(ServerId id) {
    Objects.requireNonNull(running.remove(id), "the server is not running").close();
  }

  /** Stops the servers that are running. */
  public void stopAll() {
    List<ServerAssembly> servers = List.copyOf(running.values());
    running.clear();
    closeAll(servers);
  }

  /**
   * Closes the followers, and the leader when it has stepped down. It would otherwise wait three
   * seconds for a successor.
   */
  static void closeAll(List<ServerAssembly> servers) {
    List<ServerAssembly> leaders = servers.stream().filter(ServerAssembly::isReady).toList();
    servers.stream().filter(server -> !leaders.contains(server)).forEach(ServerAssembly::close);
    if (servers.size() > 1) {
      boolean _ =
          Polling.holdsWithin(
              STEP_DOWN_MAX, () -> leaders.stream().noneMatch(ServerAssembly::isReady));
    }
    leaders.forEach(ServerAssembly::close);
  }

  /** The cluster as it was formatted. */
  public ClusterMap map() {
    return Objects.requireNonNull(map, "the cluster is not formatted");
  }

  public List<ServerId> ids() {
    return map().servers().stream().map(ServerInfo::id).toList();
  }

  public List<HostPort> addresses() {
    return map().servers().stream().map(ServerInfo::address).toList();
  }

  public HostPort address(ServerId id) {
    return Objects.requireNonNull(map().server(id)).address();
  }

  public Path data(ServerId id) {
    return folder.resolve("server" + id);
  }

  /** A view that follows starts and stops. */
  public NavigableMap<ServerId, ServerAssembly> running() {
    return Collections.unmodifiableNavigableMap(running);
  }

  public ServerAssembly server(ServerId id) {
    return Objects.requireNonNull(running.get(id), "the server is not running");
  }

  /** The leader, as soon as there is one. */
  public ServerId leader() {
    return Polling.untilPresent(
        patience,
        () ->
            running.entrySet().stream()
                .filter(server -> server.getValue().isReady())
                .map(Map.Entry::getKey)
                .findFirst());
  }

  /** Completes with the cause when the first server stops by itself. */
  public CompletableFuture<Throwable> failure() {
    return failure;
  }

  /** The body of a running server's HTTP route. */
  public String get(ServerId id, String path) {
    Route route = Objects.requireNonNull(server(id).routes().get(path), path);
    return new String(route.get().body().toByteArray(), StandardCharsets.UTF_8);
  }

  /** A client that has no session yet. It is closed with the cluster. */
  public TestClient newClient() {
    TestClient client = new TestClient(addresses(), environment.connect());
    clientClosers.add(client::close);
    return client;
  }

  /** A client with a session that takes leases. It is closed with the cluster. */
  public LeasingClient newMount() {
    LeasingClient mount = new LeasingClient(addresses(), environment::connect);
    clientClosers.add(mount::close);
    return mount;
  }

  @Override
  public void close() {
    clientClosers.forEach(Runnable::run);
    stopAll();
  }
}
