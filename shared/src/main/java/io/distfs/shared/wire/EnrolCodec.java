package io.distfs.shared.wire;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.key.Token;
import io.distfs.shared.message.EnrolReply;
import io.distfs.shared.message.EnrolRequest;
import io.distfs.shared.message.KeyedServer;
import io.distfs.shared.message.ServerWish;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;

/** Bytes of how a machine's key comes in. Stateless. */
public final class EnrolCodec {
  private static final int KEY = 1;
  private static final int SERVER = 2;
  private static final int REPLACES = 1;
  private static final int NUMBER = 2;
  private static final int DISK_OWNER = 3;
  private static final int PLACE = 1;
  private static final int PREDECESSOR = 2;
  private static final int WARNING = 3;

  /** Number, host of one letter, port, key. */
  private static final int SERVER_BYTES_MIN = 2 + 3 + 2 + 32;

  private EnrolCodec() {}

  /** The request as a message. */
  public static ByteBuffer encode(EnrolRequest request) {
    return Decoding.encode(
        request,
        (writer, value) -> {
          writer.i32(value.token());
          writer.raw(value.secret().asBuffer());
          writer.text("machine", value.machine());
          TaggedFields fields = new TaggedFields();
          KeyId key = value.key();
          if (key != null) {
            fields.put(KEY, field -> AccessCodec.write(field, key));
          }
          ServerWish server = value.server();
          if (server != null) {
            fields.put(SERVER, field -> write(field, server));
          }
          fields.writeLast(writer);
        });
  }

  /**
   * The request of a message.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not one
   */
  public static EnrolRequest decode(ByteBuffer bytes) {
    return Decoding.decode(
        "request to enrol",
        bytes,
        reader -> {
          int token = reader.i32();
          ByteString secret = ByteString.wrap(reader.raw(Token.SECRET_BYTES));
          String machine = reader.text("machine");
          TaggedFields fields = TaggedFields.readLast(reader);
          return new EnrolRequest(
              token,
              secret,
              machine,
              fields.get("key", KEY, AccessCodec::readKey),
              fields.get("server to be", SERVER, EnrolCodec::readWish));
        });
  }

  static void write(WireWriter writer, ServerWish wish) {
    writer.uuid(wish.folder());
    MemberCodec.write(writer, wish.here());
    MemberCodec.write(writer, wish.address());
    writer.u8(wish.levelHighest());
    writer.flag(wish.lost());
    TaggedFields fields = new TaggedFields();
    ServerId replaces = wish.replaces();
    if (replaces != null) {
      fields.put(REPLACES, field -> IdCodec.write(field, replaces));
    }
    ServerId number = wish.number();
    if (number != null) {
      fields.put(NUMBER, field -> IdCodec.write(field, number));
    }
    UUID diskOwner = wish.diskOwner();
    if (diskOwner != null) {
      fields.put(DISK_OWNER, field -> field.uuid(diskOwner));
    }
    fields.write(writer);
  }

  static ServerWish readWish(WireReader reader) {
    UUID folder = reader.uuid();
    HostPort here = MemberCodec.readAddress(reader);
    HostPort address = MemberCodec.readAddress(reader);
    int levelHighest = reader.u8();
    boolean lost = reader.flag("files given up");
    TaggedFields fields = TaggedFields.read(reader);
    return new ServerWish(
        folder,
        fields.get("number", NUMBER, IdCodec::readServer),
        here,
        address,
        levelHighest,
        fields.get("replaced server", REPLACES, IdCodec::readServer),
        lost,
        fields.get("owner of the disks", DISK_OWNER, WireReader::uuid));
  }

  /** The answer as a message. */
  public static ByteBuffer encodeReply(EnrolReply reply) {
    return Decoding.encode(reply, EnrolCodec::write);
  }

  /**
   * The answer of a message.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not one
   */
  public static EnrolReply decodeReply(ByteBuffer bytes) {
    return Decoding.decode("reply to a request to enrol", bytes, EnrolCodec::readReply);
  }

  static void write(WireWriter writer, EnrolReply reply) {
    writer.uuid(reply.cluster().value());
    writeServers(writer, reply.servers());
    TaggedFields fields = new TaggedFields();
    String warning = reply.warning();
    if (warning != null) {
      fields.put(WARNING, field -> field.text("warning", warning));
    }
    EnrolReply.Place place = reply.place();
    if (place != null) {
      fields.put(
          PLACE,
          field -> {
            IdCodec.write(field, place.number());
            ClusterMapCodec.write(field, place.born());
            field.u8(place.level());
          });
      UUID predecessor = place.predecessor();
      if (predecessor != null) {
        fields.put(PREDECESSOR, field -> field.uuid(predecessor));
      }
    }
    fields.writeLast(writer);
  }

  static EnrolReply readReply(WireReader reader) {
    ClusterId cluster = new ClusterId(reader.uuid());
    List<KeyedServer> servers = readServers(reader);
    TaggedFields fields = TaggedFields.readLast(reader);
    UUID predecessor = fields.get("predecessor", PREDECESSOR, WireReader::uuid);
    return new EnrolReply(
        cluster,
        servers,
        fields.get(
            "place in the cluster",
            PLACE,
            field ->
                new EnrolReply.Place(
                    IdCodec.readServer(field),
                    ClusterMapCodec.read(field),
                    field.u8(),
                    predecessor)),
        fields.get("warning", WARNING, field -> field.text("warning")));
  }

  static void writeServers(WireWriter writer, List<KeyedServer> servers) {
    writer.count16("servers", servers.size(), ClusterMap.SERVERS_MAX);
    for (KeyedServer server : servers) {
      IdCodec.write(writer, server.server());
      MemberCodec.write(writer, server.address());
      AccessCodec.write(writer, server.key());
    }
  }

  static List<KeyedServer> readServers(WireReader reader) {
    int count = reader.count16("servers", ClusterMap.SERVERS_MAX, SERVER_BYTES_MIN);
    return Decoding.readAll(
        reader,
        count,
        each ->
            new KeyedServer(
                IdCodec.readServer(each),
                MemberCodec.readAddress(each),
                AccessCodec.readKey(each)));
  }
}
