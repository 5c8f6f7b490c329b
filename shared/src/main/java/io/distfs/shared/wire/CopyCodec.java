package io.distfs.shared.wire;

import static io.distfs.shared.wire.Codecs.list16;
import static io.distfs.shared.wire.Codecs.list8;
import static io.distfs.shared.wire.IdCodec.BLOCK;
import static io.distfs.shared.wire.IdCodec.REPLICAS;
import static io.distfs.shared.wire.IdCodec.SERVER;
import static io.distfs.shared.wire.IdCodec.SESSION;

import io.distfs.shared.message.BlockCopy;
import io.distfs.shared.message.HealingChange.MoveUploads;
import io.distfs.shared.message.HealingChange.Upload;
import io.distfs.shared.message.LostCopies;
import io.distfs.shared.message.Mutation.PlaceBlocks;
import io.distfs.shared.message.Mutation.Placement;

/** Bytes of the messages that replace and move replicas. Stateless. */
public final class CopyCodec {
  public static final WireCodec<BlockCopy> ORDER =
      WireCodec.of("order to copy a block", CopyCodec::order);
  public static final WireCodec<LostCopies> LOST = WireCodec.of("lost copies", CopyCodec::lost);
  public static final WireCodec<MoveUploads> UPLOADS =
      WireCodec.of("moved uploads", CopyCodec::uploads);

  private CopyCodec() {}

  private static BlockCopy order(FieldIo<BlockCopy> io) {
    return new BlockCopy(
        io.field(BlockInfoCodec.ANY_LOCATION, BlockCopy::block),
        io.u63("deletions", BlockCopy::deletedBefore),
        io.flag("urgent", BlockCopy::urgent));
  }

  static LostCopies lost(FieldIo<LostCopies> io) {
    return new LostCopies(
        io.field(SERVER, LostCopies::server),
        io.field(list16("blocks", LostCopies.BLOCKS_MAX, BLOCK), LostCopies::blocks));
  }

  static MoveUploads uploads(FieldIo<MoveUploads> io) {
    return new MoveUploads(
        io.field(SERVER, MoveUploads::from),
        io.u63("epoch", MoveUploads::epoch),
        io.field(
            list8("uploads", MoveUploads.BLOCKS_MAX, CopyCodec::upload), MoveUploads::uploads));
  }

  private static Upload upload(FieldIo<Upload> io) {
    return new Upload(
        io.field(SESSION, Upload::session),
        io.field(BLOCK, Upload::block),
        io.field(REPLICAS, Upload::servers));
  }

  static PlaceBlocks placeBlocks(FieldIo<PlaceBlocks> io) {
    var placements = list16("placements", PlaceBlocks.BLOCKS_MAX, CopyCodec::placement);
    return new PlaceBlocks(io.field(placements, PlaceBlocks::placements));
  }

  private static Placement placement(FieldIo<Placement> io) {
    return new Placement(
        io.field(BLOCK, Placement::block),
        io.field(REPLICAS, Placement::before),
        io.field(REPLICAS, Placement::after));
  }
}
