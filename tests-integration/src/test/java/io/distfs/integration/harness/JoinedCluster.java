package io.distfs.integration.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.integration.harness.TestHosts.Host;
import io.distfs.shared.cluster.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Servers on machines of their own, made as an administrator makes them: one begins, the others
 * join. Not thread-safe.
 */
public final class JoinedCluster implements AutoCloseable {
  /** What a server answers by to programs of its machine. */
  public static final String HERE = "127.0.0.1:7400";

  private static final Duration LIMIT = Duration.ofMinutes(2);

  private final Path folder;
  private final TestHosts hosts;
  private final List<Server> all = new ArrayList<>();
  private final List<Path> mounts = new ArrayList<>();
  private final List<ProcessHandle> mountProcesses = new ArrayList<>();

  /** A server, and the machine it runs on. */
  public record Server(Host host, ServerProcess process) {
    /** Its number in the cluster, which its folder has. */
    public int number() {
      return process.id().orElseThrow().value();
    }
  }

  /** None yet, on these machines, which stay the caller's. */
  public JoinedCluster(Path folder, TestHosts hosts) {
    this.folder = folder;
    this.hosts = hosts;
  }

  /** The first server. */
  public Server begin(int host) {
    return begin(install(host));
  }

  /** Runs {@code init} for an installed server, and starts it. */
  public Server begin(Server server) {
    Shell.ok(setup(server, "init", "--no-start"));
    server.process().start();
    return server;
  }

  /** One more server, by a token that another one makes; in an empty folder on any machine. */
  public Server join(Server other, int host, String... more) {
    return join(other, install(host), more);
  }

  /** Runs {@code join} for an installed server, and starts it. */
  public Server join(Server other, Server server, String... more) {
    List<String> words = new ArrayList<>(List.of("join", "--no-start", "--wait", "1m"));
    words.addAll(List.of("--token-file", token(other, "server").toString()));
    words.addAll(List.of(more));
    Shell.ok(setup(server, words.toArray(String[]::new)));
    server.process().start();
    return server;
  }

  /** Writes the configuration of a server that has neither run {@code init} nor {@code join}. */
  public Server install(int host) {
    return install(host, folder.resolve("server" + all.size()), "4GiB", List.of());
  }

  /**
   * As {@link #install(int)}, in a directory of the caller's.
   *
   * @param prefix the command that the server runs under, usually empty
   */
  public Server install(int host, Path directory, String capacity, List<String> prefix) {
    Host machine = hosts.host(host);
    HostPort listen = new HostPort("0.0.0.0", HostPort.DEFAULT_PORT);
    Server server =
        new Server(
            machine, new ServerProcess(directory, listen, capacity, machine.command(prefix)));
    all.add(server);
    return server;
  }

  /** A {@code distfs-server} subcommand on a server's host, with its configuration. */
  public static List<String> setup(Server server, String... subcommand) {
    List<String> words = new ArrayList<>(List.of(server.process().bin("distfs-server")));
    words.addAll(List.of(subcommand));
    words.addAll(List.of("--config", server.process().config().toString()));
    return server.host().command(words);
  }

  /**
   * A file with a new token with all rights of the role "server" or "mount"; waits for a leader.
   */
  public Path token(Server server, String role) {
    List<String> words = new ArrayList<>(List.of("token", role, "--servers", HERE));
    boolean isReleased = !server.process().bin("distfs").equals(Checkout.bin("distfs"));
    if (role.equals("mount") && !isReleased) { // up to 0.4.0, a plain token has all rights
      words.add("--admin");
    }
    List<String> command = command(server, words.toArray(String[]::new));
    Shell.Output made =
        await()
            .atMost(LIMIT)
            .until(() -> Shell.run(LIMIT, command), output -> output.status() == 0);
    try {
      return Files.writeString(folder.resolve("token"), made.text());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** What {@code distfs} says on a machine of a server; fails if that says so. */
  public String distfs(Server server, String... words) {
    List<String> all = new ArrayList<>(List.of(words));
    all.addAll(List.of("--servers", HERE));
    return Shell.ok(command(server, all.toArray(String[]::new)));
  }

  /** Runs {@code distfs} on a server's machine at a terminal, where this line is typed. */
  public Shell.Output distfsAtTerminal(Server server, String typed, String... words) {
    String line =
        Stream.concat(command(server, words).stream(), Stream.of("--servers", HERE))
            .map(word -> "'" + word.replace("'", "'\\''") + "'")
            .collect(Collectors.joining(" "));
    return Shell.run(
        LIMIT, List.of("bash", "-c", "script -qec \"$0\" /dev/null <<<\"$1\"", line, typed));
  }

  /** What {@code distfs status} says there, whether all is well or not. */
  public String status(Server server) {
    return Shell.run(LIMIT, command(server, "status", "--servers", HERE)).text();
  }

  /** With a folder for the machine's key: the real one is that of the machine that tests. */
  private List<String> command(Server server, String... words) {
    Host host = server.host();
    Path keys = folder.resolve("etc-" + host.address());
    String script =
        "mkdir -p '%1$s' /etc/distfs && mount --bind '%1$s' /etc/distfs && exec \"$0\" \"$@\""
            .formatted(keys);
    List<String> command =
        new ArrayList<>(
            List.of("unshare", "-m", "bash", "-c", script, server.process().bin("distfs")));
    command.addAll(List.of(words));
    return host.command(command);
  }

  /** Returns when the cluster has so many servers, all there, and every block has its copies. */
  public void awaitWhole(Server asked, int servers) {
    List<String> status = command(asked, "status", "--wait", "--json", "--servers", HERE);
    await()
        .atMost(LIMIT)
        .untilAsserted(
            () ->
                assertThat(Shell.run(LIMIT, status).text())
                    .contains("\"serversAlive\" : " + servers)
                    .contains("\"replicas\" : " + servers)
                    .contains("\"healthy\" : true"));
  }

  /** Mounts on a machine of a server, by way of that server alone. */
  public Path mount(Server server) {
    return mountOn(server, server.host(), "--servers", HERE);
  }

  /** Mounts on a machine without a server, by the address of one; the first time with a token. */
  public Path mount(Server server, int host, String... options) {
    Host machine = hosts.host(host);
    List<String> words = new ArrayList<>(List.of("--servers", server.host().address()));
    if (!Files.exists(key(machine))) {
      words.addAll(List.of("--token-file", token(server, "mount").toString()));
    }
    words.addAll(List.of(options));
    return mountOn(server, machine, words.toArray(String[]::new));
  }

  /** The key file of a machine's mounts. */
  public Path key(Host host) {
    return folder.resolve("mount-" + host.address() + ".p12");
  }

  /** Mounts on a host with these options, and with its key. */
  public Path mountOn(Server server, Host host, String... options) {
    Path point = folder.resolve("mount" + mounts.size());
    try {
      Files.createDirectory(point);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<String> words =
        new ArrayList<>(List.of(server.process().bin("distfs-mount"), point.toString()));
    words.addAll(List.of("-o", "key=" + key(host), "--log-file", point + ".log"));
    KeptLogs.watch(Path.of(point + ".log"));
    words.addAll(List.of("--pid-file", point + ".pid"));
    words.addAll(List.of(options));
    Shell.ok(host.command(words));
    mounts.add(point);
    trackDaemon(point);
    return point;
  }

  /** Has {@link #close} end the mount's current daemon. Call it after a take-over. */
  public void trackDaemon(Path mount) {
    try {
      ProcessHandle.of(Long.parseLong(Files.readString(Path.of(mount + ".pid")).strip()))
          .ifPresent(mountProcesses::add);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Ends what still runs, and unmounts. */
  @Override
  public void close() {
    for (Path mount : mounts) {
      // By the table: mountpoint(1) takes a mount that only returns errors for none.
      Shell.bash(
          "! grep -qF ' %1$s ' /proc/self/mounts || umount -ci '%1$s' || umount -cl '%1$s'"
              .formatted(mount));
    }
    all.stream().map(Server::process).filter(ServerProcess::isStarted).forEach(ServerProcess::kill);
    // They would wait for the servers, and write their logs while the folder is removed.
    for (ProcessHandle daemon : mountProcesses) {
      daemon.children().forEach(ProcessHandle::destroyForcibly); // its keeper
      daemon.destroyForcibly();
    }
    await().atMost(LIMIT).until(() -> mountProcesses.stream().allMatch(MountProcesses::hasExited));
  }
}
