package io.distfs.server.command;

import io.distfs.rules.row.Level;
import io.distfs.server.cluster.Formatter;
import io.distfs.shared.ClassArchive;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.config.Config;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code distfs-server format}: gives a data folder its identity, once. */
@Command(
    name = "format",
    description = {
      "Format a data directory for a cluster on one machine.",
      "The default is a single server. For several, format the first with --servers and"
          + " the others with --cluster. Across machines, use init and join instead."
    },
    mixinStandardHelpOptions = true)
final class FormatCommand implements Callable<Integer> {
  @Spec private @Nullable CommandSpec spec;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      required = true,
      description = "Configuration file; see distfs-server.yaml(5).")
  private @Nullable Path config;

  @Option(
      names = "--servers",
      paramLabel = "HOST:PORT,...",
      arity = "1..*", // a shell makes several of a list with blanks
      description = "Addresses of all servers of a new cluster, ordered by server ID.")
  private @Nullable List<String> servers;

  @Option(
      names = "--cluster",
      paramLabel = "FILE",
      description = "The cluster.json of an already formatted server.")
  private @Nullable Path cluster;

  @Option(
      names = "--id",
      paramLabel = "N",
      defaultValue = "1",
      description = "This server's ID (default: 1).")
  private int id;

  @Option(
      names = "--replicas",
      paramLabel = "R",
      defaultValue = "0",
      description = "Replication factor (default: 3, or the number of servers if lower).")
  private int replicas;

  @Override
  public Integer call() {
    Config settings = ServerKeys.load(config);
    HostPort listen = settings.get(ServerKeys.LISTEN);
    Path data = settings.get(ServerKeys.DATA);
    ClusterMap map = clusterMap(listen);
    ServerInfo server =
        map.servers().stream().filter(each -> each.id().value() == id).findFirst().orElse(null);
    if (server == null) {
      throw new FsException(
          Errno.EINVAL,
          "--id %d: the cluster has servers %s"
              .formatted(id, map.servers().stream().map(ServerInfo::id).toList()));
    }
    HostPort address = server.address();
    if (!address.equals(listen)) {
      throw new FsException(
          Errno.EINVAL,
          "server " + id + " of the cluster is at " + address + ", 'listen' says " + listen);
    }
    int level = cluster == null ? Level.HIGHEST : Formatter.readLevel(cluster);
    ServerKeys.disks(settings).prepare(null);
    Formatter.format(data, map, level, new ServerId(id));
    if (spec != null) {
      spec.commandLine()
          .getOut()
          .printf(
              "Formatted %s as server %d of %d, cluster %s, replicas %d%n",
              data.toAbsolutePath(), id, map.servers().size(), map.cluster(), map.replicas());
    }
    ClassArchive.keep();
    return ExitCodes.OK;
  }

  private ClusterMap clusterMap(HostPort listen) {
    if (cluster != null) {
      if (servers != null || replicas != 0) {
        throw new FsException(
            Errno.EINVAL, "--cluster cannot be combined with --servers or --replicas");
      }
      return Formatter.readCluster(cluster);
    }
    List<HostPort> addresses =
        servers == null ? List.of(listen) : HostPort.parseAll(String.join(",", servers));
    addresses.forEach(Formatter::requireReachable);
    return Formatter.newCluster(addresses, replicas, Instant.now());
  }
}
