package io.distfs.shared.message;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The cluster has taken a machine's key: this is what that needs to come back. Immutable.
 *
 * @param servers those that other machines can reach
 * @param place what it is from now on; null for a machine that mounts
 * @param warning for the user, if the key was registered before and the token has not changed its
 *     rights
 */
public record EnrolReply(
    ClusterId cluster, List<KeyedServer> servers, @Nullable Place place, @Nullable String warning) {
  /** Without a warning. */
  public EnrolReply(ClusterId cluster, List<KeyedServer> servers, @Nullable Place place) {
    this(cluster, servers, place, null);
  }

  /** Of a machine that mounts. */
  public EnrolReply(ClusterId cluster, List<KeyedServer> servers) {
    this(cluster, servers, null);
  }

  public EnrolReply {
    servers = List.copyOf(servers);
  }

  /**
   * A server's place in the cluster, and what its log begins with.
   *
   * @param number the same whenever the same folder asks
   * @param born the map that the cluster began with
   * @param level that the cluster's log began with
   * @param predecessor the UUID of the server that it replaces, whose disks it may adopt
   */
  public record Place(ServerId number, ClusterMap born, int level, @Nullable UUID predecessor) {}
}
