package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.IdCodec.BLOCK;
import static io.distfs.shared.wire.IdCodec.INODE;
import static io.distfs.shared.wire.IdCodec.REPLICAS;
import static io.distfs.shared.wire.TimestampCodec.TIME;

import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.message.BlockMerge;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Mutation.Allocate;
import io.distfs.shared.message.Mutation.AppendData;
import io.distfs.shared.message.Mutation.CloneRange;
import io.distfs.shared.message.Mutation.MergeBlocks;
import io.distfs.shared.message.Mutation.PunchHole;
import io.distfs.shared.message.Mutation.RelocateData;
import io.distfs.shared.message.Mutation.WriteData;
import java.util.List;

/** Bytes of the mutations that change a file's data. Stateless. */
final class DataMutationCodec {
  private static final Codec<List<Segment>> SEGMENTS =
      list16("segments", Mutation.SEGMENTS_MAX, SegmentCodec.SEGMENT);
  private static final Codec<List<BlockInfo>> BLOCKS =
      list16("blocks", Mutation.SEGMENTS_MAX, BlockInfoCodec.REPLICATED);

  private DataMutationCodec() {}

  static Codec<WriteData> writeData(boolean isConditional) {
    return io ->
        new WriteData(
            io.field(INODE, WriteData::inode),
            io.field(SEGMENTS, WriteData::segments),
            io.field(BLOCKS, WriteData::blocks),
            io.field(TIME, WriteData::mtime),
            isConditional ? io.present(Codecs.I64, WriteData::replaces) : null);
  }

  static AppendData appendData(FieldIo<AppendData> io) {
    return new AppendData(
        io.field(INODE, AppendData::inode),
        io.field(SEGMENTS, AppendData::segments),
        io.field(BLOCKS, AppendData::blocks),
        io.field(TIME, AppendData::mtime));
  }

  static RelocateData relocateData(FieldIo<RelocateData> io) {
    return new RelocateData(
        io.field(INODE, RelocateData::inode),
        io.i64(RelocateData::expectedVersion),
        io.field(SEGMENTS, RelocateData::segments),
        io.field(BLOCKS, RelocateData::blocks));
  }

  static PunchHole punchHole(FieldIo<PunchHole> io) {
    return new PunchHole(
        io.field(INODE, PunchHole::inode),
        io.i64(PunchHole::offset),
        io.i64(PunchHole::length),
        io.field(TIME, PunchHole::mtime));
  }

  static Allocate allocate(FieldIo<Allocate> io) {
    return new Allocate(
        io.field(INODE, Allocate::inode),
        io.i32(Allocate::mode),
        io.i64(Allocate::offset),
        io.i64(Allocate::length),
        io.u63("spare bytes", Allocate::spareBytes),
        io.field(TIME, Allocate::mtime));
  }

  static CloneRange cloneRange(FieldIo<CloneRange> io) {
    return new CloneRange(
        io.field(INODE, CloneRange::source),
        io.i64(CloneRange::sourceOffset),
        io.field(INODE, CloneRange::target),
        io.i64(CloneRange::targetOffset),
        io.i64(CloneRange::length),
        io.field(TIME, CloneRange::mtime));
  }

  static MergeBlocks mergeBlocks(FieldIo<MergeBlocks> io) {
    var merges = list16("merges", MergeBlocks.MERGES_MAX, DataMutationCodec::merge);
    return new MergeBlocks(io.field(merges, MergeBlocks::merges));
  }

  private static BlockMerge merge(FieldIo<BlockMerge> io) {
    return new BlockMerge(
        io.field(BLOCK, BlockMerge::block),
        io.field(BLOCK, BlockMerge::original),
        io.i64(BlockMerge::version),
        io.field(REPLICAS, BlockMerge::verified));
  }
}
