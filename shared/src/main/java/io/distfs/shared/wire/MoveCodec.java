package io.distfs.shared.wire;

import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.maintenance.BlockMove;
import io.distfs.shared.message.StorageChange;
import io.distfs.shared.message.StoreChange;
import java.nio.ByteBuffer;

/**
 * Bytes of the messages that move blocks between storage classes. Decoders throw FsException
 * EBADMSG. Stateless.
 */
public final class MoveCodec {
  private static final int GRANT_MOVES = 1;
  private static final int MOVE_BLOCKS = 2;

  private MoveCodec() {}

  /** The request {@code BLOCK_MOVE}. */
  public static ByteBuffer encodeOrder(BlockMove order) {
    WireWriter writer = new WireWriter();
    BlockInfoCodec.write(writer, order.source());
    LocationCodec.write(writer, order.target());
    return writer.toBuffer();
  }

  /** Reverses {@link #encodeOrder}. */
  public static BlockMove decodeOrder(ByteBuffer bytes) {
    return Decoding.decode(
        "order to move a block",
        bytes,
        reader -> new BlockMove(BlockInfoCodec.readLocated(reader), LocationCodec.read(reader)));
  }

  /**
   * The request {@code SHARD_WRITE}, and the responses to {@code BLOCK_MOVE} and {@code BLOCK_ROW}.
   */
  public static ByteBuffer encodeRow(BlockInfo row) {
    return Decoding.encode(row, BlockInfoCodec::write);
  }

  /** Reverses {@link #encodeRow}. */
  public static BlockInfo decodeRow(ByteBuffer bytes) {
    return Decoding.decode("row of a block", bytes, BlockInfoCodec::readLocated);
  }

  /** The request {@code BLOCK_ROW}. */
  public static ByteBuffer encodeId(BlockId block) {
    return Decoding.encode(block, IdCodec::write);
  }

  /** Reverses {@link #encodeId}. */
  public static BlockId decodeId(ByteBuffer bytes) {
    return Decoding.decode("ID of a block", bytes, IdCodec::readBlock);
  }

  static void write(WireWriter writer, StorageChange change) {
    switch (change) {
      case StoreChange ofStore -> StoreCodec.write(writer, ofStore);
      case StorageChange.GrantMoves _ -> writer.u8(GRANT_MOVES);
      case StorageChange.MoveBlocks batch -> {
        writer.u8(MOVE_BLOCKS);
        writer.u63("first ID", batch.firstId());
        writer.u63("end of IDs", batch.endId());
        writer.count8("moves", batch.moves().size(), StorageChange.MoveBlocks.MOVES_MAX);
        Decoding.writeAll(writer, batch.moves(), MoveCodec::writeMove);
      }
    }
  }

  private static void writeMove(WireWriter writer, StorageChange.Move move) {
    BlockInfoCodec.write(writer, move.target());
    writer.u63("version", move.version());
    writer.flag(move.isVerified());
  }

  static StorageChange read(WireReader reader) {
    int tag = reader.u8();
    return switch (tag) {
      case GRANT_MOVES -> new StorageChange.GrantMoves();
      case MOVE_BLOCKS ->
          new StorageChange.MoveBlocks(
              reader.u63("first ID"),
              reader.u63("end of IDs"),
              Decoding.readAll(
                  reader,
                  reader.count8("moves", StorageChange.MoveBlocks.MOVES_MAX, Long.BYTES),
                  MoveCodec::readMove));
      default -> StoreCodec.readChange(tag, reader);
    };
  }

  private static StorageChange.Move readMove(WireReader reader) {
    return new StorageChange.Move(
        BlockInfoCodec.readLocated(reader), reader.u63("version"), reader.flag("verified"));
  }
}
