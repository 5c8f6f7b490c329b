package io.distfs.rules.row;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** The cluster map in {@link Table#META}; bytes in docs/internals/metadata.md. Stateless. */
public final class ClusterMapCodec {
  private static final int VERSION = 1;

  /** In which the line of each server ends in fields with tags. */
  private static final int VERSION_WITH_FIELDS = 2;

  private static final int SERVER_BYTES = 64;

  private ClusterMapCodec() {}

  /** The map as it is stored at a level. */
  public static byte[] encode(ClusterMap map, int level) {
    boolean withFields = level >= Level.MAP_FIELDS;
    int version = withFields ? VERSION_WITH_FIELDS : VERSION;
    ValueWriter out = new ValueWriter(version, SERVER_BYTES * (1 + map.servers().size()));
    writeUuid(out, map.cluster().value());
    out.i64(map.epoch()).time(map.created()).u8(map.replicas()).i32(map.servers().size());
    for (ServerInfo server : map.servers()) {
      writeServer(out, server);
      if (withFields) {
        out.u8(0); // so many: there are none yet
      }
    }
    return out.toBytes();
  }

  public static ClusterMap decode(byte[] value) {
    boolean withFields = value.length > 0 && value[0] == VERSION_WITH_FIELDS;
    int version = withFields ? VERSION_WITH_FIELDS : VERSION;
    ValueReader in = new ValueReader("cluster map", version, value);
    try {
      ClusterId cluster = new ClusterId(readUuid(in));
      long epoch = in.i64();
      Timestamp created = in.time();
      int replicas = in.u8();
      int count = in.count(ClusterMap.SERVERS_MAX);
      List<ServerInfo> servers = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        servers.add(readServer(in));
        if (withFields) {
          skipFields(in);
        }
      }
      in.end();
      return new ClusterMap(cluster, epoch, created, replicas, servers);
    } catch (FsException | IllegalArgumentException e) {
      throw new CorruptStateException("stored cluster map: " + e.getMessage());
    }
  }

  /** The line of a server, without its fields. */
  static void writeServer(ValueWriter out, ServerInfo server) {
    out.u16(server.id().value());
    writeUuid(out, server.uuid());
    out.bytes(ByteString.of(server.address().host())).u16(server.address().port());
    out.i32(server.weight()).bytes(ByteString.of(server.failureDomain()));
  }

  static ServerInfo readServer(ValueReader in) {
    return new ServerInfo(
        new ServerId(in.u16()), readUuid(in), readAddress(in), in.i32(), text(in));
  }

  static HostPort readAddress(ValueReader in) {
    return new HostPort(text(in), in.u16());
  }

  static void skipFields(ValueReader in) {
    for (int left = in.u8(); left > 0; left--) {
      int _ = in.u8(); // the tag, of a field that is new to this program
      ByteString _ = in.bytes();
    }
  }

  private static void writeUuid(ValueWriter out, UUID uuid) {
    out.i64(uuid.getMostSignificantBits()).i64(uuid.getLeastSignificantBits());
  }

  private static UUID readUuid(ValueReader in) {
    return new UUID(in.i64(), in.i64());
  }

  private static String text(ValueReader in) {
    return new String(in.bytes().toByteArray(), StandardCharsets.UTF_8);
  }
}
