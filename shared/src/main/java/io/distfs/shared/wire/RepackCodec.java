package io.distfs.shared.wire;

import io.distfs.shared.fs.Extent;
import io.distfs.shared.maintenance.BlockBuild;
import io.distfs.shared.message.Mutation;
import java.nio.ByteBuffer;
import java.util.List;

/** Bytes of the messages of compaction. Decoders throw FsException EBADMSG. Stateless. */
public final class RepackCodec {
  private static final int EXTENT_BYTES = 24;

  private RepackCodec() {}

  /** The request {@code BLOCK_BUILD}. */
  public static ByteBuffer encodeBuild(BlockBuild build) {
    WireWriter writer = new WireWriter();
    IdCodec.write(writer, build.block());
    IdCodec.write(writer, build.inode());
    writeExtents(writer, build.sources());
    BlockInfoCodec.writeAll(writer, build.rows(), Mutation.SEGMENTS_MAX);
    return writer.toBuffer();
  }

  /** Reverses {@link #encodeBuild}. */
  public static BlockBuild decodeBuild(ByteBuffer bytes) {
    return Decoding.decode(
        "order to build a block",
        bytes,
        reader ->
            new BlockBuild(
                IdCodec.readBlock(reader),
                IdCodec.readInode(reader),
                readExtents(reader),
                BlockInfoCodec.readAll(reader, Mutation.SEGMENTS_MAX)));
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

  private static void writeExtents(WireWriter writer, List<Extent> extents) {
    writer.count16("extents", extents.size(), Mutation.SEGMENTS_MAX);
    for (Extent extent : extents) {
      writer.i64(extent.offset());
      writer.i32(extent.length());
      IdCodec.write(writer, extent.block());
      writer.i32(extent.blockOffset());
    }
  }

  private static List<Extent> readExtents(WireReader reader) {
    int count = reader.count16("extents", Mutation.SEGMENTS_MAX, EXTENT_BYTES);
    try {
      return Decoding.readAll(
          reader,
          count,
          each -> new Extent(each.i64(), each.i32(), IdCodec.readBlock(each), each.i32()));
    } catch (IllegalArgumentException e) {
      throw reader.invalid("want an extent", e);
    }
  }
}
