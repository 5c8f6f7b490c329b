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

/**
 * Bytes of the block messages' fields; blocks' own bytes travel beside them as payload. A buffer
 * that is not one such message is FsException EBADMSG. Stateless.
 */
public final class BlockCodec {
  public static final WireCodec<BlockPiece> PIECE =
      WireCodec.of("block piece", Codec.of(BlockCodec::writePiece, BlockCodec::readPiece));

  /** The response to the last piece. */
  public static final WireCodec<BlockPiece.Reply> PIECE_REPLY =
      WireCodec.of(
          "block piece reply", Codec.of(BlockCodec::writePieceReply, BlockCodec::readPieceReply));

  public static final WireCodec<BlockBatch> BATCH = WireCodec.of("block batch", BlockCodec::batch);
  public static final WireCodec<BlockRead> READ =
      WireCodec.of("block read", Codec.of(BlockCodec::writeWithTicket, BlockCodec::readWithTicket));
  public static final WireCodec<BlockRead.Reply> READ_REPLY =
      WireCodec.of(
          "block read reply", Codec.of(BlockCodec::writeReadReply, BlockCodec::readReadReply));
  public static final WireCodec<BlockAbandon> ABANDON =
      WireCodec.of("block abandon", BlockCodec::abandon);
  public static final WireCodec<BlockLocate> LOCATE =
      WireCodec.of("block locate", BlockCodec::locate);
  public static final WireCodec<BlockLocate.Reply> LOCATE_REPLY =
      WireCodec.of("block locate reply", BlockCodec::locateReply);

  private static final WireCodec<List<BlockPiece.Reply>> BATCH_REPLY =
      WireCodec.of(
          "block batch reply",
          perBlock(Codec.of(BlockCodec::writePieceReply, BlockCodec::readPieceReply)));

  private BlockCodec() {}

  /** The reply to a batch as a message. */
  public static ByteBuffer encodeBatchReply(List<BlockPiece.Reply> replies) {
    return BATCH_REPLY.encode(replies);
  }

  /** The reply to a batch of so many blocks. */
  public static List<BlockPiece.Reply> decodeBatchReply(ByteBuffer bytes, int blockCount) {
    List<BlockPiece.Reply> replies = BATCH_REPLY.decode(bytes);
    if (replies.size() != blockCount) {
      throw new FsException(
          Errno.EBADMSG, replies.size() + " results for a batch of " + blockCount + " blocks");
    }
    return replies;
  }

  private static BlockBatch batch(FieldIo<BlockBatch> io) {
    var pieces = perBlock(Codec.of(BlockCodec::writePiece, BlockCodec::readPiece));
    return new BlockBatch(io.field(pieces, BlockBatch::blocks));
  }

  private static <T> Codec<List<T>> perBlock(Codec<T> element) {
    return Codecs.list8("blocks", BlockBatch.BLOCKS_MAX, element);
  }

  private static void writeWithTicket(WireWriter writer, BlockRead range) {
    writeRead(writer, range);
    writeTickets(writer, List.of(range));
  }

  private static BlockRead readWithTicket(WireReader reader) {
    return readTickets(reader, List.of(readRead(reader))).getFirst();
  }

  private static void writePiece(WireWriter writer, BlockPiece piece) {
    IdCodec.write(writer, piece.block());
    writer.i32(piece.length());
    writer.i32(piece.offset());
    IdCodec.write(writer, piece.hint().inode());
    writer.i64(piece.hint().fileOffset());
    writer.i64(piece.hint().timeMillis());
    IdCodec.REPLICAS.write(writer, piece.chain());
    ChecksumsCodec.write(writer, piece.checksums());
  }

  private static BlockPiece readPiece(WireReader reader) {
    BlockId block = IdCodec.readBlock(reader);
    int length = reader.i32();
    int offset = reader.i32();
    var hint = new BlockPiece.Hint(IdCodec.readInode(reader), reader.i64(), reader.i64());
    var chain = IdCodec.REPLICAS.read(reader);
    Checksums checksums = ChecksumsCodec.read(reader);
    try {
      return new BlockPiece(block, length, offset, checksums, chain, hint);
    } catch (IllegalArgumentException e) {
      throw reader.invalid("want a piece of a block", e);
    }
  }

  private static void writePieceReply(WireWriter writer, BlockPiece.Reply reply) {
    IdCodec.REPLICAS.write(writer, reply.forced());
    writer.count8("failed", reply.failed().size(), BlockInfo.REPLICAS_MAX);
    for (BlockPiece.Failure failure : reply.failed()) {
      IdCodec.write(writer, failure.server());
      ErrnoCodec.ERRNO.write(writer, failure.errno());
    }
  }

  private static BlockPiece.Reply readPieceReply(WireReader reader) {
    List<ServerId> forced = IdCodec.REPLICAS.read(reader);
    int count = reader.count8("failed", BlockInfo.REPLICAS_MAX, 2 * Short.BYTES);
    List<BlockPiece.Failure> failed = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      failed.add(new BlockPiece.Failure(IdCodec.readServer(reader), ErrnoCodec.ERRNO.read(reader)));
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
      ranges.forEach(range -> ScopeCodec.TICKET.write(writer, range.ticket()));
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
              range.block(), range.offset(), range.length(), ScopeCodec.TICKET.read(reader)));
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

  private static BlockAbandon abandon(FieldIo<BlockAbandon> io) {
    return new BlockAbandon(
        io.field(IdCodec.SESSION, BlockAbandon::session),
        io.field(IdCodec.BLOCK, BlockAbandon::block));
  }

  private static BlockLocate locate(FieldIo<BlockLocate> io) {
    var blocks = Codecs.list8("blocks", BlockLocate.BLOCKS_MAX, IdCodec.BLOCK);
    return new BlockLocate(io.field(blocks, BlockLocate::blocks));
  }

  private static BlockLocate.Reply locateReply(FieldIo<BlockLocate.Reply> io) {
    var places = Codecs.list8("places", BlockLocate.BLOCKS_MAX, BlockCodec::place);
    return new BlockLocate.Reply(io.field(places, BlockLocate.Reply::places));
  }

  private static BlockLocate.Place place(FieldIo<BlockLocate.Place> io) {
    var checksums = Codec.of(ChecksumsCodec::write, ChecksumsCodec::read);
    return new BlockLocate.Place(
        io.field(IdCodec.BLOCK, BlockLocate.Place::block),
        io.text("file", BlockLocate.Place::file),
        io.u63("offset", BlockLocate.Place::offset),
        io.field(checksums, BlockLocate.Place::checksums));
  }
}
