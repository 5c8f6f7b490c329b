package io.distfs.shared.wire;

import io.distfs.shared.store.ClusterKey;
import io.distfs.shared.store.ObjectRequest;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/** Bytes of {@code BACKUP_OBJECT}. Decoders throw FsException EBADMSG. Stateless. */
public final class ObjectCodec {
  private static final int WRITE = 1;
  private static final int READ = 2;
  private static final int LIST_OBJECTS = 3;
  private static final int LIST_CLUSTERS = 4;
  private static final int DELETE = 5;
  private static final int NAMES_MAX = 65_535;

  private ObjectCodec() {}

  /** The request's header. */
  public static ByteBuffer encodeRequest(ObjectRequest.Addressed addressed) {
    WireWriter writer = new WireWriter();
    writer.i64(addressed.store().number());
    writer.i64(addressed.index());
    switch (addressed.request()) {
      case ObjectRequest.Write(String name) -> write(writer, WRITE, name);
      case ObjectRequest.Delete(String name) -> write(writer, DELETE, name);
      case ObjectRequest.ListClusters _ -> writer.u8(LIST_CLUSTERS);
      case ObjectRequest.ListObjects list -> {
        write(writer, LIST_OBJECTS, list.start());
        writer.text("token", list.token());
      }
      case ObjectRequest.Read read -> {
        write(writer, READ, read.name());
        ClusterKey key = read.key();
        writer.flag(key != null);
        if (key != null) {
          writer.raw(key.bytes().asBuffer());
        }
        writer.i32(read.objectBytes());
        writer.i32(read.from());
        writer.i32(read.to());
      }
    }
    return writer.toBuffer();
  }

  private static void write(WireWriter writer, int tag, String name) {
    writer.u8(tag);
    writer.text("name", name);
  }

  /** Reverses {@link #encodeRequest}. */
  public static ObjectRequest.Addressed decodeRequest(ByteBuffer bytes) {
    return Decoding.decode(
        "request for an object",
        bytes,
        reader ->
            new ObjectRequest.Addressed(
                StoreCodec.readId(reader), reader.i64(), readRequest(reader)));
  }

  private static ObjectRequest readRequest(WireReader reader) {
    int tag = reader.u8();
    return switch (tag) {
      case WRITE -> new ObjectRequest.Write(reader.text("name"));
      case DELETE -> new ObjectRequest.Delete(reader.text("name"));
      case LIST_CLUSTERS -> new ObjectRequest.ListClusters();
      case LIST_OBJECTS -> new ObjectRequest.ListObjects(reader.text("name"), reader.text("token"));
      case READ -> {
        String name = reader.text("name");
        ClusterKey key = reader.flag("key") ? StoreCodec.readKey(reader) : null;
        int bytes = reader.u31("length", ObjectRequest.BYTES_MAX);
        int from = reader.u31("from", bytes);
        int to = reader.u31("to", bytes);
        if (bytes > 0 && to <= from) {
          throw reader.invalid("want a range that is not empty", null);
        }
        yield new ObjectRequest.Read(name, key, bytes, from, to);
      }
      default -> throw reader.unknown("request for an object", tag);
    };
  }

  /** The header of the response to a read. */
  public static ByteBuffer encodeFinding(ObjectRequest.Finding finding) {
    return Decoding.encode(finding.name(), (writer, name) -> writer.text("finding", name));
  }

  /** Reverses {@link #encodeFinding}. */
  public static ObjectRequest.Finding decodeFinding(ByteBuffer bytes) {
    return Decoding.decode(
        "finding", bytes, reader -> MaintenanceCodec.readName(reader, ObjectRequest.Finding.class));
  }

  /** The response to a listing. */
  public static ByteBuffer encodePage(ObjectRequest.Page page) {
    WireWriter writer = new WireWriter();
    writer.count16("names", page.sizes().size(), NAMES_MAX);
    page.sizes()
        .forEach(
            (name, bytes) -> {
              writer.text("name", name);
              writer.i64(bytes);
            });
    writer.text("token", page.next());
    return writer.toBuffer();
  }

  /** Reverses {@link #encodePage}. */
  public static ObjectRequest.Page decodePage(ByteBuffer bytes) {
    return Decoding.decode(
        "page of objects",
        bytes,
        reader -> {
          Map<String, Long> sizes = new TreeMap<>();
          for (int left = reader.count16("names", NAMES_MAX, Long.BYTES); left > 0; left--) {
            sizes.put(reader.text("name"), reader.i64());
          }
          return new ObjectRequest.Page(sizes, reader.text("token"));
        });
  }
}
