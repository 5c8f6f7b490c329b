package io.distfs.shared.wire;

import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.id.BlockId;

/** Bytes of a file's segments: a tag, then an extent or inline data. Stateless. */
final class SegmentCodec {
  private static final int EXTENT = 1;
  private static final int INLINE = 2;

  static final Codec<Segment> SEGMENT = Codec.of(SegmentCodec::write, SegmentCodec::read);

  private static final Codec<ByteString> INLINE_DATA =
      Codecs.bytes32("inline data", InlineSegment.BYTES_MAX);

  private SegmentCodec() {}

  private static void write(WireWriter writer, Segment segment) {
    switch (segment) {
      case Extent extent -> {
        writer.u8(EXTENT);
        writeExtent(writer, extent);
      }
      case InlineSegment inline -> {
        writer.u8(INLINE);
        writer.i64(inline.offset());
        INLINE_DATA.write(writer, inline.data());
      }
    }
  }

  private static Segment read(WireReader reader) {
    int tag = reader.u8();
    return switch (tag) {
      case EXTENT -> readExtent(reader);
      case INLINE -> readInline(reader);
      default -> throw reader.unknown("segment", tag);
    };
  }

  static void writeExtent(WireWriter writer, Extent extent) {
    writer.i64(extent.offset());
    writer.i32(extent.length());
    IdCodec.write(writer, extent.block());
    writer.i32(extent.blockOffset());
  }

  static Extent readExtent(WireReader reader) {
    long offset = reader.i64();
    int length = reader.i32();
    BlockId block = IdCodec.readBlock(reader);
    int blockOffset = reader.i32();
    try {
      return new Extent(offset, length, block, blockOffset);
    } catch (IllegalArgumentException e) {
      throw reader.invalid("want an extent", e);
    }
  }

  private static InlineSegment readInline(WireReader reader) {
    long offset = reader.i64();
    ByteString data = INLINE_DATA.read(reader);
    try {
      return new InlineSegment(offset, data);
    } catch (IllegalArgumentException e) {
      throw reader.invalid("want an inline segment", e);
    }
  }
}
