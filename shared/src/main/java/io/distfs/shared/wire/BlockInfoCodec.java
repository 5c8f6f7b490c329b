package io.distfs.shared.wire;

import io.distfs.shared.fs.BlockEncoding;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import java.util.List;

/** Bytes of what the block table says of a block. Stateless. */
public final class BlockInfoCodec {
  /** For what a writer sends, which must not claim another form. */
  static final Codec<BlockInfo> REPLICATED =
      Codec.of(BlockInfoCodec::write, reader -> read(reader, 0));

  static final Codec<BlockInfo> ANY_LOCATION =
      Codec.of(BlockInfoCodec::write, reader -> read(reader, BlockInfoCodec.LOCATED));

  /** Set in the byte of wanted replicas if an encoding follows. Older decoders refuse the value. */
  private static final int ENCODED = 0x80;

  /** Likewise if a location comes last. */
  private static final int LOCATED = 0x40;

  private BlockInfoCodec() {}

  private static void write(WireWriter writer, BlockInfo info) {
    IdCodec.write(writer, info.block());
    writer.i32(info.length());
    writer.i32(info.checksum());
    boolean isLocated = !(info.location() instanceof Location.Replicated);
    writer.u8(
        info.replicasWanted()
            | (isLocated ? LOCATED : 0)
            | (info.encoding().isPlain() ? 0 : ENCODED));
    IdCodec.REPLICAS.write(writer, info.servers());
    if (!info.encoding().isPlain()) {
      writeEncoding(writer, info.encoding());
    }
    if (isLocated) {
      LocationCodec.LOCATION.write(writer, info.location());
    }
  }

  /** Writes how a block's stored bytes represent data. */
  public static void writeEncoding(WireWriter writer, BlockEncoding encoding) {
    writer.u8(encoding.codec().number());
    writer.i32(encoding.logicalLength());
    writer.count8("frames", encoding.frameBytes().size(), BlockEncoding.FRAMES_MAX);
    encoding.frameBytes().forEach(writer::i32);
    writer.flag(encoding.dedup());
  }

  /** Reads an encoding. */
  public static BlockEncoding readEncoding(WireReader reader) {
    try {
      BlockEncoding.Codec codec = BlockEncoding.Codec.of(reader.u8());
      int logicalLength = reader.i32();
      int frames = reader.count8("frames", BlockEncoding.FRAMES_MAX, Integer.BYTES);
      return new BlockEncoding(
          codec,
          logicalLength,
          Decoding.readAll(reader, frames, WireReader::i32),
          reader.flag("dedup"));
    } catch (IllegalArgumentException e) {
      throw reader.invalid("want the encoding of a block", e);
    }
  }

  private static BlockInfo read(WireReader reader, int locatedFlag) {
    BlockId block = IdCodec.readBlock(reader);
    int length = reader.i32();
    int checksum = reader.i32();
    int replicasWanted = reader.u8();
    List<ServerId> servers = IdCodec.REPLICAS.read(reader);
    BlockEncoding encoding =
        (replicasWanted & ENCODED) == 0 ? BlockEncoding.PLAIN : readEncoding(reader);
    // A flag with a plain encoding stays in the value and is refused: older servers could not read
    // it.
    int wanted = encoding.isPlain() ? replicasWanted : replicasWanted & ~ENCODED;
    Location location =
        (wanted & locatedFlag) == 0 ? Location.REPLICATED : LocationCodec.LOCATION.read(reader);
    wanted = location instanceof Location.Replicated ? wanted : wanted & ~LOCATED;
    try {
      return new BlockInfo(block, length, checksum, servers, wanted, encoding, location);
    } catch (IllegalArgumentException e) {
      throw reader.invalid("want a block of the block table", e);
    }
  }
}
