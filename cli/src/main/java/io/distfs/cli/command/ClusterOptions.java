package io.distfs.cli.command;

import io.distfs.cli.place.MountedDirectory;
import io.distfs.cli.place.Mounts;
import io.distfs.client.admin.AdminClient;
import io.distfs.client.admin.AdminSession;
import io.distfs.client.machine.Machine;
import io.distfs.client.machine.ServersHere;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.error.FsException;
import io.distfs.shared.inspect.Printable;
import io.distfs.shared.json.JsonText;
import io.distfs.shared.libc.Accounts;
import io.distfs.shared.message.ClusterState;
import io.distfs.shared.mount.LocalMount;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Which cluster to ask, and how to print: the options all subcommands share. */
final class ClusterOptions {
  private static final int CONNECT_MILLIS_MAX = 1_000;

  @Option(
      names = "--servers",
      paramLabel = "HOST:PORT,...",
      description =
          "Servers to contact (default: those of this machine's mount, else 127.0.0.1:7400, else the cluster it has a key for).")
  private List<String> servers = new ArrayList<>();

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command = CommandSpec.create();

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  /** Prints an answer, as JSON where asked for. */
  void print(Supplier<?> asJson, Supplier<String> asText) {
    write(json ? JsonText.of(asJson.get()) + "\n" : asText.get());
  }

  /** Prints a part of an answer that is too long to be held. */
  void write(String text) {
    PrintWriter out = command.commandLine().getOut();
    out.print(text);
    out.flush();
  }

  /** Says something beside the answer, which programs do not read. */
  void tell(String what) {
    PrintWriter err = command.commandLine().getErr();
    err.println(Printable.of(what));
    err.flush();
  }

  /** Those of the mount one is in, else of the first there is, else on this machine. */
  List<HostPort> servers() throws IOException {
    if (!servers.isEmpty()) {
      return HostPort.parseAll(String.join(",", servers));
    }
    Mounts mounts = Mounts.read();
    return mounts
        .holding(Path.of(""))
        .or(() -> mounts.all().stream().findFirst())
        .map(mount -> HostPort.parseAll(mount.source()))
        .orElseGet(ClusterOptions::withoutMount);
  }

  private static List<HostPort> withoutMount() {
    HostPort local = HostPort.parse("127.0.0.1");
    List<HostPort> learned = Machine.onlyCluster(Machine.usualKey());
    return learned.isEmpty() || isListening(local) ? List.of(local) : learned;
  }

  private static boolean isListening(HostPort local) {
    try (Socket socket = new Socket()) {
      socket.connect(
          new InetSocketAddress(InetAddress.ofLiteral(local.host()), local.port()),
          CONNECT_MILLIS_MAX);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /** A client of the cluster of {@link #servers()}. */
  AdminClient client() throws IOException {
    return client(servers());
  }

  /** With the usual key if that has been used; otherwise with that of a mount of these servers. */
  AdminClient client(List<HostPort> cluster) throws IOException {
    return new AdminClient(cluster, keyFor(cluster));
  }

  /** The key file that {@link #client} uses. */
  static Path keyFor(List<HostPort> cluster) throws IOException {
    if (!hasOwnKey()) {
      for (Mounts.Mount mount : Mounts.read().all()) {
        Path key = isOf(mount, cluster) ? Mounts.keyOf(mount.point()).orElse(null) : null;
        if (key != null) {
          return key;
        }
      }
    }
    return Machine.usualKey();
  }

  private static boolean isOf(Mounts.Mount mount, List<HostPort> cluster) {
    Set<String> addresses = cluster.stream().map(HostPort::toString).collect(Collectors.toSet());
    return Stream.of(mount.source().split(",")).anyMatch(addresses::contains);
  }

  private static boolean hasOwnKey() {
    return Files.exists(Machine.serversBeside(Machine.usualKey()));
  }

  /** A session with the servers and the key of a directory's mount. */
  AdminSession session(MountedDirectory directory, String name) throws IOException {
    return new AdminSession(servers(directory.path()), name, key(directory));
  }

  /** As {@link #session}; EROFS with a read-only key. */
  AdminSession sessionForChanges(MountedDirectory directory, String name) throws IOException {
    return AdminSession.forChanges(servers(directory.path()), name, key(directory));
  }

  private static Path key(MountedDirectory directory) throws IOException {
    return Mounts.keyOf(directory.path()).orElseGet(Machine::usualKey);
  }

  /** Whether this is root, the user who mounted, or one who names servers or has a key. */
  boolean actsAsAdministrator(MountedDirectory directory) throws IOException {
    return Accounts.own() == Accounts.ROOT
        || namesServers()
        || hasOwnKey()
        || LocalMount.of(directory.path()).owner() == Accounts.own();
  }

  /** Whether the servers would refuse this user, so that only the mount can serve a command. */
  boolean isOrdinaryUser(MountedDirectory directory) throws IOException {
    if (actsAsAdministrator(directory)) {
      return false;
    }
    List<HostPort> cluster = servers(directory.path());
    if (!cluster.stream().allMatch(ServersHere::isHere)) {
      return true;
    }
    try (AdminClient client = new AdminClient(cluster)) { // 'other-users: allowed' admits anyone
      ClusterState _ = client.clusterState();
      return false;
    } catch (FsException _) {
      return true; // the mount reports any fault but the refusal
    }
  }

  boolean isJson() {
    return json;
  }

  /** The servers behind a mount, unless told otherwise. */
  List<HostPort> servers(LocalMount mount) throws IOException {
    return servers.isEmpty() ? HostPort.parseAll(mount.source()) : servers();
  }

  /** Whether servers were named on the command line. */
  boolean namesServers() {
    return !servers.isEmpty();
  }

  /** The servers behind the mount a path lies in, unless told otherwise. */
  List<HostPort> servers(Path path) throws IOException {
    if (!servers.isEmpty()) {
      return servers();
    }
    return Mounts.read()
        .holding(path)
        .map(mount -> HostPort.parseAll(mount.source()))
        .orElseThrow(
            () ->
                new IOException(
                    path + " is not on a DistFS mount; name the cluster with --servers"));
  }
}
