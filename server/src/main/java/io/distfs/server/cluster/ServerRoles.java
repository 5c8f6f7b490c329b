package io.distfs.server.cluster;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.runtime.Ordered;
import java.util.Set;

/**
 * The servers of the map that the leader leaves out of its sums. Immutable.
 *
 * @param nonVoters learners, and servers that are not in the Raft group
 * @param departing those that are draining or leaving
 */
public record ServerRoles(Set<ServerId> nonVoters, Set<ServerId> departing) {
  /** Every server votes and stores blocks. */
  public static final ServerRoles NORMAL = new ServerRoles(Set.of(), Set.of());

  public ServerRoles {
    nonVoters = Ordered.copyOf(nonVoters);
    departing = Ordered.copyOf(departing);
  }

  /** Whether a server of the map votes. */
  public boolean votes(ServerId server) {
    return !nonVoters.contains(server);
  }

  /** Whether this many voters are a majority. */
  public boolean isMajority(long voters, ClusterMap map) {
    return 2 * voters > map.servers().stream().filter(server -> votes(server.id())).count();
  }
}
