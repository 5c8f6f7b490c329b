package io.distfs.integration.harness;

import io.distfs.cli.command.DistfsMain;
import io.distfs.server.InProcessCluster;
import io.distfs.server.ServerAssembly;
import io.distfs.server.assembly.LiveSettings;
import io.distfs.server.assembly.ServerParts;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.id.ServerId;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A cluster of servers in the test's own process, and {@code distfs} run there too. */
public final class LocalServers implements AutoCloseable {
  private final InProcessCluster cluster;

  /** Formats the servers, with IDs from 1. Sessions last as long as the configuration allows. */
  public LocalServers(
      Path folder,
      int count,
      int replicas,
      IntFunction<LiveSettings> live,
      IntFunction<ServerParts> parts) {
    cluster =
        new InProcessCluster(folder)
            .smallDisks()
            .sessionTimeout(Duration.ofMinutes(10))
            .patience(Shell.LIMIT)
            .live(id -> live.apply(id.value()))
            .parts(id -> parts.apply(id.value()))
            .format(count, replicas);
  }

  /** Starts all servers, and waits until each serves requests. */
  public LocalServers startAll() {
    cluster.startAll();
    return this;
  }

  /** Starts a server that is stopped. */
  public void start(int id) {
    cluster.start(new ServerId(id));
  }

  /** Stops a running server. */
  public void stop(int id) {
    cluster.stop(new ServerId(id));
  }

  /** Those that are running now, by ID. */
  public Map<Integer, ServerAssembly> running() {
    Map<Integer, ServerAssembly> running = new TreeMap<>();
    cluster.running().forEach((id, server) -> running.put(id.value(), server));
    return Collections.unmodifiableMap(running);
  }

  /** Of all servers, in the order of their IDs. */
  public List<HostPort> addresses() {
    return cluster.addresses();
  }

  /** The ID of the leader, as soon as there is one. */
  public int leader() {
    return cluster.leader().value();
  }

  /** The status and standard output of a command. */
  public Shell.Output distfs(String... words) {
    String servers = addresses().stream().map(HostPort::toString).collect(Collectors.joining(","));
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
    return cluster.get(new ServerId(id), path);
  }

  @Override
  public void close() {
    cluster.close();
  }
}
