package io.distfs.server.cluster;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.json.JsonFile;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;

/**
 * The contents of {@code server.json}: which server of which cluster a data folder is. Written by
 * {@code format}, and once more when the server gets another number. Immutable.
 *
 * @param formatVersion {@link #FORMAT_VERSION}
 * @param cluster UUID of the cluster
 * @param server number of the server in it
 * @param uuid of this data folder
 */
public record IdentityFile(int formatVersion, String cluster, int server, String uuid) {
  /** The version of servers that the cluster began with. */
  public static final int FORMAT_VERSION = 1;

  private static final int ADMITTED_VERSION = 2;
  private static final int WEIGHT_USUAL = 100;

  /**
   * As it is for a server that was admitted later: {@code cluster.json} does not know it.
   *
   * @param address where it listens
   */
  record Admitted(int formatVersion, String cluster, int server, String uuid, String address) {
    Admitted(ClusterMap map, ServerInfo self) {
      this(
          ADMITTED_VERSION,
          map.cluster().toString(),
          self.id().value(),
          self.uuid().toString(),
          self.address().toString());
    }
  }

  /**
   * The server that a data folder is.
   *
   * @param map that its cluster began with
   * @throws FsException EPROTO for a format this program does not know, EINVAL if file and map do
   *     not belong together
   */
  static ServerInfo self(Path file, ClusterMap map) {
    Object version = JsonFile.read(file, Map.class).get("formatVersion");
    if (Integer.valueOf(ADMITTED_VERSION).equals(version)) {
      Admitted admitted = JsonFile.read(file, Admitted.class);
      requireCluster(file, admitted.cluster(), map);
      try {
        return server(admitted.server(), admitted.uuid(), HostPort.parse(admitted.address()));
      } catch (IllegalArgumentException e) {
        throw new FsException(Errno.EINVAL, file + " is damaged: " + Reasons.of(e), e);
      }
    }
    if (!Integer.valueOf(FORMAT_VERSION).equals(version)) {
      throw new FsException(
          Errno.EPROTO,
          "%s has format %s, this program reads %d and %d"
              .formatted(file, version, FORMAT_VERSION, ADMITTED_VERSION));
    }
    IdentityFile identity = JsonFile.read(file, IdentityFile.class);
    requireCluster(file, identity.cluster(), map);
    ServerInfo self = map.server(new ServerId(identity.server()));
    if (self == null || !self.uuid().toString().equals(identity.uuid())) {
      throw new FsException(
          Errno.EINVAL,
          "%s names server %d with uuid %s, which is not in the cluster.json beside it"
              .formatted(file, identity.server(), identity.uuid()));
    }
    return self;
  }

  /** What to write for a server, whether the map knows it or not. */
  static Record of(ClusterMap map, ServerInfo self) {
    return map.server(self.id()) == null
        ? new Admitted(map, self)
        : new IdentityFile(
            FORMAT_VERSION, map.cluster().toString(), self.id().value(), self.uuid().toString());
  }

  /** A server as it is before anything of it stands in the cluster map. */
  static ServerInfo server(int number, String folder, HostPort address) {
    return new ServerInfo(new ServerId(number), UUID.fromString(folder), address, WEIGHT_USUAL, "");
  }

  private static void requireCluster(Path file, String cluster, ClusterMap map) {
    if (!cluster.equals(map.cluster().toString())) {
      throw new FsException(
          Errno.EINVAL,
          ("data directory of another cluster: %s says %s, the cluster.json beside it" + " says %s")
              .formatted(file, cluster, map.cluster()));
    }
  }
}
