package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.IdCodec.BLOCK;
import static io.distfs.shared.wire.IdCodec.INODE;

import io.distfs.shared.checksum.Crc32c;
import io.distfs.shared.fs.BlockEncoding;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.maintenance.BlockBuild;
import io.distfs.shared.maintenance.BlockBuild.Built;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Mutation.Pack;
import io.distfs.shared.message.Mutation.Repack;
import io.distfs.shared.message.PackRange;
import io.distfs.shared.message.PackRange.Inline;
import io.distfs.shared.message.PackRange.Stored;
import java.util.List;

/** Bytes of the messages of compaction. Stateless. */
public final class RepackCodec {
  /** The response to {@code BLOCK_BUILD}. */
  public static final WireCodec<Built> BUILT = WireCodec.of("built block", RepackCodec::built);

  private static final Codec<Extent> EXTENT =
      Codec.of(SegmentCodec::writeExtent, SegmentCodec::readExtent);
  private static final Codec<List<Extent>> EXTENTS =
      list16("extents", Mutation.SEGMENTS_MAX, EXTENT);

  private RepackCodec() {}

  /** The header of a {@code BLOCK_BUILD} whose payload is this inline data. */
  public static WireCodec<BlockBuild> order(ByteString inline) {
    return WireCodec.of("order to build a block", io -> build(io, inline));
  }

  private static BlockBuild build(FieldIo<BlockBuild> io, ByteString inline) {
    var rows = list16("blocks", Mutation.SEGMENTS_MAX, BlockInfoCodec.ANY_LOCATION);
    BlockBuild build =
        new BlockBuild(
            io.field(BLOCK, BlockBuild::block),
            io.field(INODE, BlockBuild::inode),
            io.field(EXTENTS, BlockBuild::sources),
            io.field(rows, BlockBuild::rows));
    if (inline.length() == 0) {
      return build;
    }
    int codec = io.u8(order -> order.codec().number());
    int checksum = new Crc32c().of(inline.asBuffer());
    if (io.i32(_ -> checksum) != checksum) {
      io.rejectIfReading("the inline data does not match its checksum");
    }
    return build.withInline(inline, BlockEncoding.Codec.of(codec));
  }

  private static Built built(FieldIo<Built> io) {
    var encoding = Codec.of(BlockInfoCodec::writeEncoding, BlockInfoCodec::readEncoding);
    return new Built(io.i32(Built::checksum), io.field(encoding, Built::encoding));
  }

  static Repack repack(FieldIo<Repack> io) {
    return new Repack(
        io.field(INODE, Repack::inode),
        io.field(BlockInfoCodec.REPLICATED, Repack::block),
        io.field(EXTENTS, Repack::sources));
  }

  static Pack pack(FieldIo<Pack> io) {
    return new Pack(
        io.field(BlockInfoCodec.REPLICATED, Pack::block),
        io.field(list16("ranges", Pack.RANGES_MAX, RepackCodec::range), Pack::ranges));
  }

  private static PackRange range(FieldIo<PackRange> io) {
    InodeId inode = io.field(INODE, PackRange::inode);
    int target = io.u31("target", Extent.BLOCK_BYTES_MAX, PackRange::target);
    if (io.flag("inline", Inline.class::isInstance)) {
      return io.field(inline(inode, target), Inline.class::cast);
    }
    return new Stored(inode, io.field(EXTENT, range -> ((Stored) range).source()), target);
  }

  private static Codec<Inline> inline(InodeId inode, int target) {
    return io ->
        new Inline(
            inode,
            io.i64(Inline::contentVersion),
            io.u63("offset", Inline::offset),
            io.u31("length", InlineSegment.BYTES_MAX, Inline::length),
            target);
  }
}
