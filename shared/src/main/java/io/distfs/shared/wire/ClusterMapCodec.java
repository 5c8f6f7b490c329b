package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.IdCodec.CLUSTER;
import static io.distfs.shared.wire.IdCodec.SERVER;
import static io.distfs.shared.wire.TimestampCodec.TIME;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import java.util.List;

/** Bytes of the cluster map. Stateless. */
public final class ClusterMapCodec {
  public static final Codec<ClusterMap> MAP = ClusterMapCodec::map;
  static final Codec<HostPort> ADDRESS =
      io -> new HostPort(io.text("host", HostPort::host), io.u16(HostPort::port));

  private ClusterMapCodec() {}

  private static ClusterMap map(FieldIo<ClusterMap> io) {
    return new ClusterMap(
        io.field(CLUSTER, ClusterMap::cluster),
        io.u63("epoch", ClusterMap::epoch),
        io.field(TIME, ClusterMap::created),
        io.u8(ClusterMap::replicas),
        io.field(perServer("servers", ClusterMapCodec::server), ClusterMap::servers));
  }

  /** A list with at most one element for each server. */
  static <V> Codec<List<V>> perServer(String what, Codec<V> element) {
    return list16(what, ClusterMap.SERVERS_MAX, element);
  }

  private static ServerInfo server(FieldIo<ServerInfo> io) {
    return new ServerInfo(
        io.field(SERVER, ServerInfo::id),
        io.uuid(ServerInfo::uuid),
        io.field(ADDRESS, ServerInfo::address),
        io.u16(ServerInfo::weight),
        io.text("failure domain", ServerInfo::failureDomain));
  }
}
