package io.distfs.shared.message;

import io.distfs.shared.Supported;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyId;
import java.util.ArrayList;
import java.util.List;

/**
 * A server that other machines can reach. Immutable.
 *
 * @param address where they reach it, which may be another than on its own machine
 * @param key which it proves to them
 */
@Supported
public record KeyedServer(ServerId server, HostPort address, KeyId key) {
  /** The map with these servers at the addresses where other machines reach them. */
  public static ClusterMap locate(ClusterMap map, List<KeyedServer> keyed) {
    List<ServerInfo> servers = new ArrayList<>(map.servers());
    for (KeyedServer each : keyed) {
      servers.replaceAll(
          server -> server.id().equals(each.server()) ? server.at(each.address()) : server);
    }
    return new ClusterMap(map.cluster(), map.epoch(), map.created(), map.replicas(), servers);
  }
}
