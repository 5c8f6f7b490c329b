package io.distfs.shared.wire;

import static io.distfs.shared.wire.IdCodec.BLOCK;

import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.maintenance.BlockMove;

/** Bytes of the requests that move blocks between storage classes. Stateless. */
public final class MoveCodec {
  /** The request {@code BLOCK_MOVE}. */
  public static final WireCodec<BlockMove> ORDER =
      WireCodec.of("order to move a block", MoveCodec::order);

  /** The request {@code SHARD_WRITE}, and the response to the other two. */
  public static final WireCodec<BlockInfo> ROW =
      WireCodec.of("row of a block", BlockInfoCodec.ANY_LOCATION);

  /** The request {@code BLOCK_ROW}. */
  public static final WireCodec<BlockId> ID = WireCodec.of("ID of a block", BLOCK);

  private MoveCodec() {}

  private static BlockMove order(FieldIo<BlockMove> io) {
    return new BlockMove(
        io.field(BlockInfoCodec.ANY_LOCATION, BlockMove::source),
        io.field(LocationCodec.LOCATION, BlockMove::target));
  }
}
