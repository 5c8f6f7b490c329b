package io.distfs.integration.harness;

import static org.awaitility.Awaitility.await;

import io.distfs.cli.command.DistfsMain;
import io.distfs.server.ServerAssembly;
import io.distfs.server.assembly.LiveSettings;
import io.distfs.server.assembly.ServerParts;
import io.distfs.server.assembly.ServerSettings;
import io.distfs.server.cluster.Formatter;
import io.distfs.server.store.StoreSettings;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.http.Route;
import io.distfs.shared.http.WebRequest;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.transport.OtherUsers;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A cluster of servers in the test's own process, and {@code distfs} run there too. */
public final class LocalServers implements AutoCloseable {
  private final Path folder;
  private final List<HostPort> addresses;
  private final Map<Integer, ServerAssembly> running = new ConcurrentSkipListMap<>();
  private final IntFunction<LiveSettings> live;
  private final IntFunction<ServerParts> parts;

  /** Formats the servers, with IDs from 1. Sessions last as long as the configuration allows. */
  public LocalServers(
      Path folder,
      int count,
      int replicas,
      IntFunction<LiveSettings> live,
      IntFunction<ServerParts> parts) {
    this.folder = folder;
    this.live = live;
    this.parts = parts;
    addresses = Ports.free(count).stream().map(port -> new HostPort("127.0.0.1", port)).toList();
    ClusterMap map = Formatter.newCluster(addresses, replicas, Instant.now());
    for (int id = 1; id <= count; id++) {
      Formatter.format(folder.resolve("server" + id), map, new ServerId(id));
    }
  }

  /** Starts all servers, and waits until each serves requests. */
  public LocalServers startAll() {
    IntStream.rangeClosed(1, addresses.size()).forEach(this::start);
    await()
        .atMost(Shell.LIMIT)
        .until(() -> running.keySet().stream().allMatch(id -> get(id, "/readyz").startsWith("ok")));
    return this;
  }

  /** Starts a server that is stopped. */
  public void start(int id) {
    ServerSettings settings =
        new ServerSettings(
            folder.resolve("server" + id),
            addresses.get(id - 1),
            64 << 20,
            16 << 20,
            StoreSettings.DEFAULT,
            Duration.ofMinutes(10),
            OtherUsers.REFUSED);
    running.put(
        id,
        ServerAssembly.start(settings.withLive(() -> live.apply(id)), parts.apply(id), _ -> {}));
  }

  /** Stops a running server. */
  public void stop(int id) {
    Objects.requireNonNull(running.remove(id)).close();
  }

  /** By ID. */
  public Map<Integer, ServerAssembly> running() {
    return Collections.unmodifiableMap(running);
  }

  /** Of all servers, in the order of their IDs. */
  public List<HostPort> addresses() {
    return addresses;
  }

  /** The ID of the leader, as soon as there is one. */
  public int leader() {
    return await()
        .atMost(Shell.LIMIT)
        .until(
            () ->
                running.keySet().stream()
                    .filter(id -> Objects.requireNonNull(running.get(id)).isReady())
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  /** The status and standard output of a command. */
  public Shell.Output distfs(String... words) {
    String servers = addresses.stream().map(HostPort::toString).collect(Collectors.joining(","));
    String[] arguments =
        Stream.concat(Stream.of(words), Stream.of("--servers", servers)).toArray(String[]::new);
    StringWriter out = new StringWriter();
    int status =
        DistfsMain.commandLine(arguments)
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(Writer.nullWriter()))
            .execute(arguments);
    return new Shell.Output(status, out.toString());
  }

  /** The body of a running server's HTTP route. */
  public String get(int id, String path) {
    Route route =
        Objects.requireNonNull(Objects.requireNonNull(running.get(id)).routes().get(path));
    return new String(
        route.get(new WebRequest(() -> true)).body().toByteArray(), StandardCharsets.UTF_8);
  }

  @Override
  public void close() {
    List.copyOf(running.keySet()).forEach(this::stop);
  }
}
