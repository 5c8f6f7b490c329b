package io.distfs.client.backup;

import io.distfs.shared.compress.Zstd;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.ObjectRequest;
import io.distfs.shared.wire.Decoding;
import io.distfs.shared.wire.LeaseCodec;
import io.distfs.shared.wire.WireReader;
import io.distfs.shared.wire.WireWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The plaintext of heads and tree objects. Decoders throw FsException EBADMSG, or EPROTO for a
 * later version. Stateless.
 */
final class BackupFormat {
  private static final int VERSION = 1;

  private BackupFormat() {}

  static ByteBuffer encodeHead(Head head) {
    WireWriter out = new WireWriter();
    out.u8(VERSION);
    ItemCodec.writeBytes(out, head.directory());
    ItemCodec.writeBytes(out, head.snapshot());
    out.i32(head.trees());
    out.i64(head.files());
    out.i64(head.bytes());
    return out.toBuffer();
  }

  static Head decodeHead(BackupId id, ByteBuffer bytes) {
    return Decoding.decode(
        "head of backup " + id,
        afterVersion(bytes),
        in ->
            new Head(
                id,
                ItemCodec.readBytes(in),
                ItemCodec.readBytes(in),
                in.u31("trees", Integer.MAX_VALUE),
                in.u63("files"),
                in.u63("bytes")));
  }

  static ByteBuffer encodeUnflushed(List<AwaitedMount> mounts) {
    WireWriter out = new WireWriter();
    out.u8(VERSION);
    out.raw(LeaseCodec.UNFLUSHED.encode(mounts));
    return out.toBuffer();
  }

  static List<AwaitedMount> decodeUnflushed(ByteBuffer bytes) {
    return LeaseCodec.UNFLUSHED.decode(afterVersion(bytes));
  }

  static ByteBuffer encodeTree(List<Item> items) {
    return pack(out -> Decoding.writeAll(out, items, ItemCodec::write));
  }

  static List<Item> decodeTree(ByteBuffer bytes) {
    return unpack("tree of a backup", bytes, reader -> readRest(reader, ItemCodec::read));
  }

  /** The version, the length of a body, and the packed body. */
  static ByteBuffer pack(Consumer<WireWriter> writing) {
    WireWriter body = new WireWriter();
    writing.accept(body);
    WireWriter out = new WireWriter();
    out.u8(VERSION);
    out.u31("length", body.size(), ObjectRequest.BYTES_MAX);
    out.raw(ByteBuffer.wrap(Zstd.pack(body.toByteArray())));
    return out.toBuffer();
  }

  static <T> T unpack(String what, ByteBuffer bytes, Function<WireReader, T> reading) {
    WireReader in = new WireReader(what, afterVersion(bytes));
    int length = in.u31("length", ObjectRequest.BYTES_MAX);
    byte[] body = Zstd.unpack(in.raw(in.remaining()), length);
    if (body == null) {
      throw in.invalid("want a zstd frame of " + length + " bytes", null);
    }
    return Decoding.decode(what, ByteBuffer.wrap(body), reading);
  }

  static <T> List<T> readRest(WireReader reader, Function<WireReader, T> element) {
    List<T> all = new ArrayList<>();
    while (reader.remaining() > 0) {
      all.add(element.apply(reader));
    }
    return all;
  }

  private static ByteBuffer afterVersion(ByteBuffer bytes) {
    int version = Byte.toUnsignedInt(bytes.get());
    if (version != VERSION) {
      throw new FsException(
          Errno.EPROTO,
          "a backup has format %d, and this program reads %d; upgrade it"
              .formatted(version, VERSION));
    }
    return bytes.slice();
  }
}
