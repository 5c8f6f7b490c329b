package io.distfs.shared.wire;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Checksums;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockAbandon;
import io.distfs.shared.message.BlockBatch;
import io.distfs.shared.message.BlockLocate;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.BlockRead;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Bytes of the block messages' fields; blocks' own bytes travel beside them as payload. A buffer
 * that is not one such message is FsException EBADMSG. Stateless.
 */
public final class BlockCodec {
  private BlockCodec() {}

  /** A piece as a message. */
  public static ByteBuffer encodePiece(BlockPiece piece) {
    return Decoding.encode(piece, BlockCodec::writePiece);
  }

  /** The piece of a message. */
  public static BlockPiece decodePiece(ByteBuffer bytes) {
    return Decoding.decode("block piece", bytes, BlockCodec::readPiece);
  }

  /** The reply to the last piece as a message. */
  public static ByteBuffer encodePieceReply(BlockPiece.Reply reply) {
    return Decoding.encode(reply, BlockCodec::writePieceReply);
  }

  /** The reply to the last piece of a message. */
  public static BlockPiece.Reply decodePieceReply(ByteBuffer bytes) {
    return Decoding.decode("block piece reply", bytes, BlockCodec::readPieceReply);
  }

  /** A batch as a message. */
  public static ByteBuffer encodeBatch(BlockBatch batch) {
    return encodeAll(batch.blocks(), BlockCodec::writePiece);
  }

  /** The batch of a message. */
  public static BlockBatch decodeBatch(ByteBuffer bytes) {
    return Decoding.decode(
        "block batch",
        bytes,
        reader -> {
          try {
            return new BlockBatch(readAll(reader, BlockCodec::readPiece));
          } catch (IllegalArgumentException e) {
            throw reader.invalid("want a batch of blocks", e);
          }
        });
  }

  /** The reply to a batch as a message. */
  public static ByteBuffer encodeBatchReply(List<BlockPiece.Reply> replies) {
    return encodeAll(replies, BlockCodec::writePieceReply);
  }

  /** The reply to a batch of so many blocks. */
  public static List<BlockPiece.Reply> decodeBatchReply(ByteBuffer bytes, int blockCount) {
    List<BlockPiece.Reply> replies =
        Decoding.decode(
            "block batch reply", bytes, reader -> readAll(reader, BlockCodec::readPieceReply));
    if (replies.size() != blockCount) {
      throw new FsException(
          Errno.EBADMSG, replies.size() + " results for a batch of " + blockCount + " blocks");
    }
    return replies;
  }

  private static <T> ByteBuffer encodeAll(List<T> items, BiConsumer<WireWriter, T> write) {
    return Decoding.encode(
        items,
        (writer, all) -> {
          writer.count8("blocks", all.size(), BlockBatch.BLOCKS_MAX);
          Decoding.writeAll(writer, all, write);
        });
  }

  private static <T> List<T> readAll(WireReader reader, Function<WireReader, T> read) {
    return Decoding.readAll(reader, reader.count8("blocks", BlockBatch.BLOCKS_MAX, 1), read);
  }

  /** A read as a message. */
  public static ByteBuffer encodeRead(BlockRead read) {
    return Decoding.encode(
        read,
        (writer, range) -> {
          writeRead(writer, range);
          writeTickets(writer, List.of(range));
        });
  }

  /** The read of a message. */
  public static BlockRead decodeRead(ByteBuffer bytes) {
    return Decoding.decode(
        "block read", bytes, reader -> readTickets(reader, List.of(readRead(reader))).getFirst());
  }

  /** The reply to a read as a message. */
  public static ByteBuffer encodeReadReply(BlockRead.Reply reply) {
    return Decoding.encode(reply, BlockCodec::writeReadReply);
  }

  /** The reply to a read of a message. */
  public static BlockRead.Reply decodeReadReply(ByteBuffer bytes) {
    return Decoding.decode("block read reply", bytes, BlockCodec::readReadReply);
  }

  /** An abandoned block as a message; the reply has no fields. */
  public static ByteBuffer encodeAbandon(BlockAbandon abandon) {
    return Decoding.encode(abandon, BlockCodec::writeAbandon);
  }

  /** The abandoned block of a message. */
  public static BlockAbandon decodeAbandon(ByteBuffer bytes) {
    return Decoding.decode("block abandon", bytes, BlockCodec::readAbandon);
  }

  /** A question for places as a message. */
  public static ByteBuffer encodeLocate(BlockLocate locate) {
    return Decoding.encode(locate, BlockCodec::writeLocate);
  }

  /** The question for places of a message. */
  public static BlockLocate decodeLocate(ByteBuffer bytes) {
    return Decoding.decode("block locate", bytes, BlockCodec::readLocate);
  }

  /** Places as a message. */
  public static ByteBuffer encodeLocateReply(BlockLocate.Reply reply) {
    return Decoding.encode(reply, BlockCodec::writeLocateReply);
  }

  /** The places of a message. */
  public static BlockLocate.Reply decodeLocateReply(ByteBuffer bytes) {
    return Decoding.decode("block locate reply", bytes, BlockCodec::readLocateReply);
  }

  private static void writePiece(WireWriter writer, BlockPiece piece) {
    IdCodec.write(writer, piece.block());
    writer.i32(piece.length());
    writer.i32(piece.offset());
    IdCodec.write(writer, piece.hint().inode());
    writer.i64(piece.hint().fileOffset());
    writer.i64(piece.hint().timeMillis());
    IdCodec.writeServers(writer, piece.chain(), BlockInfo.REPLICAS_MAX);
    ChecksumsCodec.write(writer, piece.checksums());
  }

  private static BlockPiece readPiece(WireReader reader) {
    BlockId block = IdCodec.readBlock(reader);
    int length = reader.i32();
    int offset = reader.i32();
    var hint = new BlockPiece.Hint(IdCodec.readInode(reader), reader.i64(), reader.i64());
    var chain = IdCodec.readServers(reader, BlockInfo.REPLICAS_MAX);
    Checksums checksums = ChecksumsCodec.read(reader);
    try {
      return new BlockPiece(block, length, offset, checksums, chain, hint);
    } catch (IllegalArgumentException e) {
      throw reader.invalid("want a piece of a block", e);
    }
  }

  private static void writePieceReply(WireWriter writer, BlockPiece.Reply reply) {
    IdCodec.writeServers(writer, reply.forced(), BlockInfo.REPLICAS_MAX);
    writer.count8("failed", reply.failed().size(), BlockInfo.REPLICAS_MAX);
    for (BlockPiece.Failure failure : reply.failed()) {
      IdCodec.write(writer, failure.server());
      ErrnoCodec.write(writer, failure.errno());
    }
  }

  private static BlockPiece.Reply readPieceReply(WireReader reader) {
    List<ServerId> forced = IdCodec.readServers(reader, BlockInfo.REPLICAS_MAX);
    int count = reader.count8("failed", BlockInfo.REPLICAS_MAX, 2 * Short.BYTES);
    List<BlockPiece.Failure> failed = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      failed.add(new BlockPiece.Failure(IdCodec.readServer(reader), ErrnoCodec.read(reader)));
    }
    return new BlockPiece.Reply(forced, failed);
  }

  static void writeRead(WireWriter writer, BlockRead read) {
    IdCodec.write(writer, read.block());
    writer.i32(read.offset());
    writer.i32(read.length());
  }

  static BlockRead readRead(WireReader reader) {
    BlockId block = IdCodec.readBlock(reader);
    int offset = reader.i32();
    int length = reader.i32();
    try {
      return new BlockRead(block, offset, length);
    } catch (IllegalArgumentException e) {
      throw reader.invalid("want a range of a block", e);
    }
  }

  /** At the end of a request: one for each range, or nothing if there are none. */
  static void writeTickets(WireWriter writer, List<BlockRead> ranges) {
    if (ranges.stream().anyMatch(range -> range.ticket().length() > 0)) {
      ranges.forEach(range -> ScopeCodec.writeTicket(writer, range.ticket()));
    }
  }

  static List<BlockRead> readTickets(WireReader reader, List<BlockRead> ranges) {
    if (reader.remaining() == 0) {
      return ranges;
    }
    List<BlockRead> ticketed = new ArrayList<>(ranges.size());
    for (BlockRead range : ranges) {
      ticketed.add(
          new BlockRead(
              range.block(), range.offset(), range.length(), ScopeCodec.readTicket(reader)));
    }
    if (ticketed.equals(ranges)) {
      throw reader.invalid("want a ticket, or the end", null);
    }
    return ticketed;
  }

  static void writeReadReply(WireWriter writer, BlockRead.Reply reply) {
    writer.u31("offset", reply.offset(), Extent.BLOCK_BYTES_MAX);
    ChecksumsCodec.write(writer, reply.checksums());
  }

  static BlockRead.Reply readReadReply(WireReader reader) {
    return new BlockRead.Reply(
        reader.u31("offset", Extent.BLOCK_BYTES_MAX), ChecksumsCodec.read(reader));
  }

  private static void writeAbandon(WireWriter writer, BlockAbandon abandon) {
    IdCodec.write(writer, abandon.session());
    IdCodec.write(writer, abandon.block());
  }

  private static BlockAbandon readAbandon(WireReader reader) {
    return new BlockAbandon(IdCodec.readSession(reader), IdCodec.readBlock(reader));
  }

  private static void writeLocate(WireWriter writer, BlockLocate locate) {
    writer.count8("blocks", locate.blocks().size(), BlockLocate.BLOCKS_MAX);
    locate.blocks().forEach(block -> IdCodec.write(writer, block));
  }

  private static BlockLocate readLocate(WireReader reader) {
    int count = reader.count8("blocks", BlockLocate.BLOCKS_MAX, Long.BYTES);
    List<BlockId> blocks = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      blocks.add(IdCodec.readBlock(reader));
    }
    try {
      return new BlockLocate(blocks);
    } catch (IllegalArgumentException e) {
      throw reader.invalid("want a list of blocks", e);
    }
  }

  private static void writeLocateReply(WireWriter writer, BlockLocate.Reply reply) {
    writer.count8("places", reply.places().size(), BlockLocate.BLOCKS_MAX);
    for (BlockLocate.Place place : reply.places()) {
      IdCodec.write(writer, place.block());
      writer.text("file", place.file());
      writer.u63("offset", place.offset());
      ChecksumsCodec.write(writer, place.checksums());
    }
  }

  private static BlockLocate.Reply readLocateReply(WireReader reader) {
    int count = reader.count8("places", BlockLocate.BLOCKS_MAX, Long.BYTES);
    List<BlockLocate.Place> places = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      places.add(
          new BlockLocate.Place(
              IdCodec.readBlock(reader),
              reader.text("file"),
              reader.u63("offset"),
              ChecksumsCodec.read(reader)));
    }
    return new BlockLocate.Reply(places);
  }
}
