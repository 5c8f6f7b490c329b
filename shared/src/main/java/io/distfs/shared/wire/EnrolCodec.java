package io.distfs.shared.wire;

import static io.distfs.shared.wire.ClusterMapCodec.ADDRESS;
import static io.distfs.shared.wire.Codecs.fixedBytes;
import static io.distfs.shared.wire.IdCodec.CLUSTER;
import static io.distfs.shared.wire.IdCodec.KEY;
import static io.distfs.shared.wire.IdCodec.SERVER;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.EnrolReply;
import io.distfs.shared.message.EnrolReply.Place;
import io.distfs.shared.message.EnrolRequest;
import io.distfs.shared.message.KeyedServer;
import io.distfs.shared.message.ServerWish;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Bytes of {@code ENROLL}, by which a machine's key joins. Stateless. */
public final class EnrolCodec {
  public static final WireCodec<EnrolRequest> REQUEST =
      WireCodec.of("request to enrol", EnrolCodec::request);
  public static final WireCodec<EnrolReply> REPLY =
      WireCodec.of("reply to a request to enrol", EnrolCodec::reply);

  static final Codec<List<KeyedServer>> SERVERS =
      ClusterMapCodec.perServer("servers", EnrolCodec::server);

  private EnrolCodec() {}

  private static EnrolRequest request(FieldIo<EnrolRequest> io) {
    int token = io.i32(EnrolRequest::token);
    ByteString secret = io.field(fixedBytes(Token.SECRET_BYTES), EnrolRequest::secret);
    String machine = io.text("machine", EnrolRequest::machine);
    return io.taggedLast(
        fields -> {
          KeyId key = fields.optional(1, "key", KEY, EnrolRequest::key);
          ServerWish server =
              fields.optional(2, "server to be", EnrolCodec::wish, EnrolRequest::server);
          return new EnrolRequest(token, secret, machine, key, server);
        });
  }

  static ServerWish wish(FieldIo<ServerWish> io) {
    UUID folder = io.uuid(ServerWish::folder);
    HostPort here = io.field(ADDRESS, ServerWish::here);
    HostPort address = io.field(ADDRESS, ServerWish::address);
    int level = io.u8(ServerWish::levelHighest);
    boolean lost = io.flag("files given up", ServerWish::lost);
    return io.tagged(
        fields -> {
          ServerId replaces = fields.optional(1, "replaced server", SERVER, ServerWish::replaces);
          ServerId number = fields.optional(2, "number", SERVER, ServerWish::number);
          UUID owner = fields.optional(3, "owner of the disks", Codecs.UUID, ServerWish::diskOwner);
          return new ServerWish(folder, number, here, address, level, replaces, lost, owner);
        });
  }

  static EnrolReply reply(FieldIo<EnrolReply> io) {
    ClusterId cluster = io.field(CLUSTER, EnrolReply::cluster);
    List<KeyedServer> servers = io.field(SERVERS, EnrolReply::servers);
    return io.taggedLast(
        fields -> {
          UUID predecessor =
              fields.optional(2, "predecessor", Codecs.UUID, EnrolCodec::predecessor);
          return new EnrolReply(
              cluster,
              servers,
              fields.optional(1, "place in the cluster", place(predecessor), EnrolReply::place),
              fields.optional(3, "warning", Codecs.text("warning"), EnrolReply::warning));
        });
  }

  private static @Nullable UUID predecessor(EnrolReply reply) {
    return reply.place() == null ? null : reply.place().predecessor();
  }

  private static Codec<Place> place(@Nullable UUID predecessor) {
    return io ->
        new Place(
            io.field(SERVER, Place::number),
            io.field(ClusterMapCodec.MAP, Place::born),
            io.u8(Place::level),
            predecessor);
  }

  private static KeyedServer server(FieldIo<KeyedServer> io) {
    return new KeyedServer(
        io.field(SERVER, KeyedServer::server),
        io.field(ADDRESS, KeyedServer::address),
        io.field(KEY, KeyedServer::key));
  }
}
