package io.distfs.shared.wire;

import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.BlockCopy;
import io.distfs.shared.message.HealingChange;
import io.distfs.shared.message.LostCopies;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.RepairStatus;
import java.nio.ByteBuffer;
import java.util.List;

/** Bytes of what has to do with copies of blocks that are made anew. Stateless. */
public final class CopyCodec {
  private static final int PLACEMENT_BYTES_MIN = Long.BYTES + 2;

  private CopyCodec() {}

  /** An order as a message. */
  public static ByteBuffer encode(BlockCopy order) {
    return Decoding.encode(
        order,
        (writer, copy) -> {
          BlockInfoCodec.write(writer, copy.block());
          writer.u63("deletions", copy.deletedBefore());
          writer.flag(copy.urgent());
        });
  }

  /**
   * The order of a message.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not one
   */
  public static BlockCopy decode(ByteBuffer bytes) {
    return Decoding.decode(
        "order to copy a block",
        bytes,
        reader ->
            new BlockCopy(
                BlockInfoCodec.readLocated(reader),
                reader.u63("deletions"),
                reader.flag("urgent")));
  }

  /** Lost copies as a message. */
  public static ByteBuffer encode(LostCopies lost) {
    return Decoding.encode(lost, CopyCodec::writeLost);
  }

  static void writeLost(WireWriter writer, LostCopies lost) {
    IdCodec.write(writer, lost.server());
    writer.count16("blocks", lost.blocks().size(), LostCopies.BLOCKS_MAX);
    lost.blocks().forEach(block -> IdCodec.write(writer, block));
  }

  /**
   * The lost copies of a message.
   *
   * @throws io.distfs.shared.error.FsException EBADMSG if the bytes are not one
   */
  public static LostCopies decodeLost(ByteBuffer bytes) {
    return Decoding.decode("lost copies", bytes, CopyCodec::readLost);
  }

  static LostCopies readLost(WireReader reader) {
    ServerId server = IdCodec.readServer(reader);
    int count = reader.count16("blocks", LostCopies.BLOCKS_MAX, Long.BYTES);
    List<BlockId> blocks = Decoding.readAll(reader, count, IdCodec::readBlock);
    try {
      return new LostCopies(server, blocks);
    } catch (IllegalArgumentException e) {
      throw reader.invalid("want lost copies", e);
    }
  }

  /** Moved uploads as a message. */
  public static ByteBuffer encodeUploads(HealingChange.MoveUploads move) {
    return Decoding.encode(move, CopyCodec::writeUploads);
  }

  /** The moved uploads of a message; EBADMSG. */
  public static HealingChange.MoveUploads decodeUploads(ByteBuffer bytes) {
    return Decoding.decode("moved uploads", bytes, CopyCodec::readUploads);
  }

  static void writeUploads(WireWriter writer, HealingChange.MoveUploads move) {
    IdCodec.write(writer, move.from());
    writer.u63("epoch", move.epoch());
    writer.count8("uploads", move.uploads().size(), HealingChange.MoveUploads.BLOCKS_MAX);
    for (HealingChange.Upload upload : move.uploads()) {
      IdCodec.write(writer, upload.session());
      IdCodec.write(writer, upload.block());
      IdCodec.writeServers(writer, upload.servers(), BlockInfo.REPLICAS_MAX);
    }
  }

  static HealingChange.MoveUploads readUploads(WireReader reader) {
    ServerId from = IdCodec.readServer(reader);
    long epoch = reader.u63("epoch");
    int count = reader.count8("uploads", HealingChange.MoveUploads.BLOCKS_MAX, 2 * Long.BYTES);
    return new HealingChange.MoveUploads(
        from, epoch, Decoding.readAll(reader, count, CopyCodec::readUpload));
  }

  private static HealingChange.Upload readUpload(WireReader reader) {
    return new HealingChange.Upload(
        IdCodec.readSession(reader),
        IdCodec.readBlock(reader),
        IdCodec.readServers(reader, BlockInfo.REPLICAS_MAX));
  }

  static void write(WireWriter writer, Mutation.PlaceBlocks place) {
    writer.count16("placements", place.placements().size(), Mutation.PlaceBlocks.BLOCKS_MAX);
    for (Mutation.Placement placement : place.placements()) {
      IdCodec.write(writer, placement.block());
      IdCodec.writeServers(writer, placement.before(), BlockInfo.REPLICAS_MAX);
      IdCodec.writeServers(writer, placement.after(), BlockInfo.REPLICAS_MAX);
    }
  }

  static Mutation.PlaceBlocks readPlaceBlocks(WireReader reader) {
    int count = reader.count16("placements", Mutation.PlaceBlocks.BLOCKS_MAX, PLACEMENT_BYTES_MIN);
    return new Mutation.PlaceBlocks(
        Decoding.readAll(
            reader,
            count,
            row ->
                new Mutation.Placement(
                    IdCodec.readBlock(row),
                    IdCodec.readServers(row, BlockInfo.REPLICAS_MAX),
                    IdCodec.readServers(row, BlockInfo.REPLICAS_MAX))));
  }

  static void write(WireWriter writer, RepairStatus status) {
    writer.u63("blocks without a copy", status.withoutCopy());
    writer.u63("blocks with one copy", status.withOneCopy());
    writer.u63("blocks with fewer copies", status.withFewerCopies());
    writer.u63("bytes to copy", status.bytesToCopy());
    writer.u63("bytes a second", status.bytesPerSecond());
  }

  static RepairStatus readStatus(WireReader reader) {
    return new RepairStatus(
        reader.u63("blocks without a copy"),
        reader.u63("blocks with one copy"),
        reader.u63("blocks with fewer copies"),
        reader.u63("bytes to copy"),
        reader.u63("bytes a second"));
  }
}
