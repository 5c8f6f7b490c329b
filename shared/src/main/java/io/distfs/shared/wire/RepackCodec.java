package io.distfs.shared.wire;

import io.distfs.shared.checksum.Crc32c;
import io.distfs.shared.fs.BlockEncoding;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.maintenance.BlockBuild;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.PackRange;
import java.nio.ByteBuffer;
import java.util.List;

/** Bytes of the messages of compaction. Decoders throw FsException EBADMSG. Stateless. */
public final class RepackCodec {
  private static final int EXTENT_BYTES = 24;

  private RepackCodec() {}

  /** The header of {@code BLOCK_BUILD}, whose payload is the inline data. */
  public static ByteBuffer encodeBuild(BlockBuild build) {
    WireWriter writer = new WireWriter();
    IdCodec.write(writer, build.block());
    IdCodec.write(writer, build.inode());
    writeExtents(writer, build.sources());
    BlockInfoCodec.writeAll(writer, build.rows(), Mutation.SEGMENTS_MAX);
    if (build.inline().length() > 0) {
      writer.u8(build.codec().number());
      writer.i32(new Crc32c().of(build.inline().asBuffer()));
    }
    return writer.toBuffer();
  }

  /** Reverses {@link #encodeBuild}. */
  public static BlockBuild decodeBuild(ByteBuffer header, ByteString inline) {
    return Decoding.decode("order to build a block", header, reader -> readBuild(reader, inline));
  }

  private static BlockBuild readBuild(WireReader reader, ByteString inline) {
    BlockBuild build =
        new BlockBuild(
            IdCodec.readBlock(reader),
            IdCodec.readInode(reader),
            readExtents(reader),
            BlockInfoCodec.readAllLocated(reader, Mutation.SEGMENTS_MAX));
    if (inline.length() == 0) {
      return build;
    }
    int codec = reader.u8();
    if (reader.i32() != new Crc32c().of(inline.asBuffer())) {
      throw reader.invalid("the inline data does not match its checksum", null);
    }
    try {
      return build.withInline(inline, BlockEncoding.Codec.of(codec));
    } catch (IllegalArgumentException e) {
      throw reader.invalid("want a codec", e);
    }
  }

  /** The response to {@code BLOCK_BUILD}. */
  public static ByteBuffer encodeBuilt(BlockBuild.Built built) {
    WireWriter writer = new WireWriter();
    writer.i32(built.checksum());
    BlockInfoCodec.writeEncoding(writer, built.encoding());
    return writer.toBuffer();
  }

  /** Reverses {@link #encodeBuilt}. */
  public static BlockBuild.Built decodeBuilt(ByteBuffer bytes) {
    return Decoding.decode(
        "built block",
        bytes,
        reader -> new BlockBuild.Built(reader.i32(), BlockInfoCodec.readEncoding(reader)));
  }

  static void write(WireWriter writer, Mutation.Repack repack) {
    IdCodec.write(writer, repack.inode());
    BlockInfoCodec.write(writer, repack.block());
    writeExtents(writer, repack.sources());
  }

  static Mutation.Repack readRepack(WireReader reader) {
    return new Mutation.Repack(
        IdCodec.readInode(reader), BlockInfoCodec.read(reader), readExtents(reader));
  }

  static void write(WireWriter writer, Mutation.Pack pack) {
    BlockInfoCodec.write(writer, pack.block());
    writer.count16("ranges", pack.ranges().size(), Mutation.Pack.RANGES_MAX);
    for (PackRange range : pack.ranges()) {
      IdCodec.write(writer, range.inode());
      writer.u31("target", range.target(), Extent.BLOCK_BYTES_MAX);
      writer.flag(range instanceof PackRange.Inline);
      switch (range) {
        case PackRange.Stored stored -> writeExtent(writer, stored.source());
        case PackRange.Inline inline -> {
          writer.i64(inline.contentVersion());
          writer.u63("offset", inline.offset());
          writer.u31("length", inline.length(), InlineSegment.BYTES_MAX);
        }
      }
    }
  }

  static Mutation.Pack readPack(WireReader reader) {
    BlockInfo block = BlockInfoCodec.read(reader);
    int count = reader.count16("ranges", Mutation.Pack.RANGES_MAX, EXTENT_BYTES);
    return new Mutation.Pack(block, Decoding.readAll(reader, count, RepackCodec::readRange));
  }

  private static PackRange readRange(WireReader reader) {
    InodeId inode = IdCodec.readInode(reader);
    int target = reader.u31("target", Extent.BLOCK_BYTES_MAX);
    return reader.flag("inline")
        ? new PackRange.Inline(
            inode,
            reader.i64(),
            reader.u63("offset"),
            reader.u31("length", InlineSegment.BYTES_MAX),
            target)
        : new PackRange.Stored(inode, readExtent(reader), target);
  }

  private static void writeExtents(WireWriter writer, List<Extent> extents) {
    writer.count16("extents", extents.size(), Mutation.SEGMENTS_MAX);
    Decoding.writeAll(writer, extents, RepackCodec::writeExtent);
  }

  private static void writeExtent(WireWriter writer, Extent extent) {
    writer.i64(extent.offset());
    writer.i32(extent.length());
    IdCodec.write(writer, extent.block());
    writer.i32(extent.blockOffset());
  }

  private static List<Extent> readExtents(WireReader reader) {
    int count = reader.count16("extents", Mutation.SEGMENTS_MAX, EXTENT_BYTES);
    return Decoding.readAll(reader, count, RepackCodec::readExtent);
  }

  private static Extent readExtent(WireReader reader) {
    try {
      return new Extent(reader.i64(), reader.i32(), IdCodec.readBlock(reader), reader.i32());
    } catch (IllegalArgumentException e) {
      throw reader.invalid("want an extent", e);
    }
  }
}
