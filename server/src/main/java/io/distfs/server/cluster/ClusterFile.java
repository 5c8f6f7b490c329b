package io.distfs.server.cluster;

import io.distfs.rules.row.Level;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The contents of {@code cluster.json}: the cluster map every server begins with. The same file is
 * given to each server when it is formatted; afterwards the replicated state is what counts.
 * Immutable.
 *
 * @param formatVersion {@link #FORMAT_VERSION} and the level that the cluster's log begins with
 * @param cluster UUID of the cluster
 * @param createdSeconds since the epoch
 * @param createdNanos within the second
 * @param replicas wanted copies of each block
 */
public record ClusterFile(
    int formatVersion,
    String cluster,
    long createdSeconds,
    int createdNanos,
    int replicas,
    List<Server> servers) {
  /** The version at the first level. Programs that do not know a level refuse its files. */
  private static final int FORMAT_VERSION = 1;

  public ClusterFile {
    servers = List.copyOf(servers);
  }

  /** One server of the file. */
  public record Server(int id, String uuid, String address, int weight, String failureDomain) {}

  /** The file of a map, for a cluster whose log begins with a level. */
  static ClusterFile of(ClusterMap map, int level) {
    List<Server> servers = new ArrayList<>();
    for (ServerInfo server : map.servers()) {
      servers.add(
          new Server(
              server.id().value(),
              server.uuid().toString(),
              server.address().toString(),
              server.weight(),
              server.failureDomain()));
    }
    return new ClusterFile(
        FORMAT_VERSION + level,
        map.cluster().toString(),
        map.created().seconds(),
        map.created().nanos(),
        map.replicas(),
        servers);
  }

  /** The level that the cluster's log begins with. */
  int level() {
    return formatVersion - FORMAT_VERSION;
  }

  /**
   * The map of the file.
   *
   * @throws FsException EPROTO for a version this program does not know, EINVAL for bad fields
   */
  ClusterMap toMap() {
    if (formatVersion < FORMAT_VERSION || level() > Level.HIGHEST) {
      throw new FsException(
          Errno.EPROTO,
          "cluster.json of format %d, this program reads %d to %d"
              .formatted(formatVersion, FORMAT_VERSION, FORMAT_VERSION + Level.HIGHEST));
    }
    try {
      List<ServerInfo> infos = new ArrayList<>();
      for (Server server : servers) {
        infos.add(
            new ServerInfo(
                new ServerId(server.id()),
                UUID.fromString(server.uuid()),
                HostPort.parse(server.address()),
                server.weight(),
                server.failureDomain()));
      }
      return new ClusterMap(
          new ClusterId(UUID.fromString(cluster)),
          1,
          new Timestamp(createdSeconds, createdNanos),
          replicas,
          infos);
    } catch (IllegalArgumentException e) {
      throw new FsException(Errno.EINVAL, "cluster.json is damaged: " + Reasons.of(e), e);
    }
  }
}
