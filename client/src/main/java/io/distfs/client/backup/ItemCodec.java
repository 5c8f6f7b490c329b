package io.distfs.client.backup;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.ObjectRequest;
import io.distfs.shared.wire.Decoding;
import io.distfs.shared.wire.WireLimits;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Bytes of an {@link Item}. It shares no field codec with the wire protocol, which may change.
 * Decoding throws FsException EBADMSG. Stateless.
 */
final class ItemCodec {
  private static final int NODE = 1;
  private static final int LINK = 2;
  private static final int CHUNK = 3;
  private static final int END = 4;
  private static final int HASH_BYTES = 32;

  private ItemCodec() {}

  static ByteBuffer encode(Item item) {
    return Decoding.encode(item, ItemCodec::write);
  }

  static void write(WireWriter out, Item item) {
    switch (item) {
      case Item.Node node -> {
        out.u8(NODE);
        writeNode(out, node);
      }
      case Item.Link link -> {
        out.u8(LINK);
        writeLink(out, link);
      }
      case Item.Chunk chunk -> {
        out.u8(CHUNK);
        out.i64(chunk.offset());
        out.i32(chunk.length());
        out.raw(chunk.sha256().asBuffer());
        writeObject(out, chunk.range().object());
        out.i32(chunk.range().objectBytes());
        out.i32(chunk.range().from());
        out.i32(chunk.range().to());
      }
      case Item.End _ -> out.u8(END);
    }
  }

  static Item read(WireReader in) {
    int tag = in.u8();
    return switch (tag) {
      case NODE -> readNode(in);
      case LINK -> readLink(in);
      case CHUNK ->
          new Item.Chunk(
              in.u63("offset"),
              in.u31("length", Item.Chunk.BYTES_MAX),
              ByteString.wrap(in.raw(HASH_BYTES)),
              readRange(in));
      case END -> new Item.End();
      default -> throw in.unknown("item", tag);
    };
  }

  private static void writeNode(WireWriter out, Item.Node node) {
    Item.Stat stat = node.stat();
    writeLink(out, node.link());
    out.i32(stat.mode());
    out.i32(stat.flags());
    out.i32(stat.links());
    out.i32(stat.uid());
    out.i32(stat.gid());
    out.i64(stat.rdev());
    out.i64(stat.size());
    out.i64(stat.contentVersion());
    for (Timestamp time : List.of(stat.atime(), stat.mtime())) {
      out.i64(time.seconds());
      out.i32(time.nanos());
    }
    writeBytes(out, node.target());
    out.count16("xattrs", node.xattrs().size(), WireLimits.XATTR_NAMES_MAX);
    node.xattrs()
        .forEach(
            (name, value) -> {
              writeBytes(out, name);
              writeBytes(out, value);
            });
    out.u8(node.settings().size());
    node.settings()
        .forEach(
            (setting, value) -> {
              out.u8(setting.tag());
              out.i64(value);
            });
  }

  private static Item.Node readNode(WireReader in) {
    Item.Link link = readLink(in);
    var stat =
        new Item.Stat(
            in.i32(),
            in.i32(),
            in.i32(),
            in.i32(),
            in.i32(),
            in.i64(),
            in.u63("size"),
            in.i64(),
            new Timestamp(in.i64(), in.i32()),
            new Timestamp(in.i64(), in.i32()));
    ByteString target = readBytes(in);
    Map<ByteString, ByteString> xattrs = new LinkedHashMap<>();
    for (int left = in.u16(); left > 0; left--) {
      xattrs.put(readBytes(in), readBytes(in));
    }
    Map<Setting, Long> settings = new TreeMap<>();
    for (int left = in.u8(); left > 0; left--) {
      Setting setting = Setting.ofTag(in.u8());
      long value = in.i64();
      if (setting != null && setting.accepts(value)) { // else of a later version
        settings.put(setting, value);
      }
    }
    return new Item.Node(link, stat, target, xattrs, settings);
  }

  private static void writeLink(WireWriter out, Item.Link link) {
    out.i64(link.parent());
    out.u8(link.name().length());
    out.raw(link.name().asBuffer());
    out.i64(link.inode());
  }

  private static Item.Link readLink(WireReader in) {
    return new Item.Link(in.i64(), FileName.of(in.raw(in.u8())), in.i64());
  }

  private static Item.Range readRange(WireReader in) {
    ObjectName object = readObject(in);
    int bytes = in.u31("object length", ObjectRequest.BYTES_MAX);
    return new Item.Range(object, bytes, in.u31("from", bytes), in.u31("to", bytes));
  }

  static void writeObject(WireWriter out, ObjectName object) {
    out.i64(object.backup().seconds());
    out.i32(object.backup().salt());
    out.i32(object.number());
  }

  static ObjectName readObject(WireReader in) {
    return new ObjectName(new BackupId(in.i64(), in.i32()), in.i32());
  }

  static void writeBytes(WireWriter out, ByteString bytes) {
    out.i32(bytes.length());
    out.raw(bytes.asBuffer());
  }

  static ByteString readBytes(WireReader in) {
    return ByteString.wrap(in.raw(in.count32("bytes", ObjectRequest.BYTES_MAX, 1)));
  }
}
