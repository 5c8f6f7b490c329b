package io.distfs.rules.row;

import io.distfs.shared.fs.BlockEncoding;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Location;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/**
 * A row of the block table. Immutable.
 *
 * @param references how many extents name the block
 * @param version see {@link BlockRow}
 * @param bad see {@link BlockRow}
 * @param referencedBytes the sum over its rows in the {@link ReferenceTable}
 */
public record BlockRecord(
    BlockInfo info, long references, long version, List<ServerId> bad, long referencedBytes) {
  private static final int VERSION = 1;
  private static final int FIXED_BYTES = 18;

  // Tags of optional fields at the end of the row, in this order.
  private static final int VERSION_TAG = 1;
  private static final int BAD_TAG = 2;
  private static final int ENCODING_TAG = 3;
  private static final int REFERENCED_TAG = 7;

  /** A row without indexed references. */
  public BlockRecord(BlockInfo info, long references, long version, List<ServerId> bad) {
    this(info, references, version, bad, 0);
  }

  public BlockRecord(BlockInfo info, long references) {
    this(info, references, 0, List.of());
  }

  public BlockRow row() {
    return new BlockRow(info, version, bad);
  }

  public BlockRecord withRow(BlockRow row) {
    return new BlockRecord(row.info(), references, row.version(), row.bad(), referencedBytes);
  }

  public BlockRecord withReferences(long count) {
    return new BlockRecord(info, count, version, bad, referencedBytes);
  }

  public BlockRecord withReferencedBytes(long bytes) {
    return new BlockRecord(info, references, version, bad, bytes);
  }

  /** See {@link ExtentTable.Referenced}. */
  public boolean keepsLayout() {
    return info.encoding().dedup() || info.location().isMoved();
  }

  public byte[] encode() {
    List<ServerId> servers = info.servers();
    ValueWriter out = new ValueWriter(VERSION, FIXED_BYTES + Short.BYTES * servers.size());
    out.i32(info.length()).i32(info.checksum()).u8(info.replicasWanted()).i64(references);
    writeServers(out, servers);
    if (version != 0) {
      out.u8(VERSION_TAG).i64(version);
    }
    if (!bad.isEmpty()) {
      writeServers(out.u8(BAD_TAG), bad);
    }
    if (!info.encoding().isPlain()) {
      writeEncoding(out.u8(ENCODING_TAG), info.encoding());
    }
    LocationField.write(out, info.location());
    if (referencedBytes != 0) {
      out.u8(REFERENCED_TAG).i64(referencedBytes);
    }
    return out.toBytes();
  }

  private static void writeEncoding(ValueWriter out, BlockEncoding encoding) {
    out.u8(encoding.codec().number())
        .i32(encoding.logicalLength())
        .u8(encoding.frameBytes().size());
    encoding.frameBytes().forEach(out::i32);
    out.u8(encoding.dedup() ? 1 : 0);
  }

  private static BlockEncoding readEncoding(ValueReader in) {
    BlockEncoding.Codec codec = BlockEncoding.Codec.of(in.u8());
    int logicalLength = in.i32();
    List<Integer> frameBytes = new ArrayList<>();
    for (int left = in.u8(); left > 0; left--) {
      frameBytes.add(in.i32());
    }
    return new BlockEncoding(codec, logicalLength, frameBytes, in.u8() != 0);
  }

  private static void writeServers(ValueWriter out, List<ServerId> servers) {
    out.u8(servers.size());
    for (ServerId server : servers) {
      out.u16(server.value());
    }
  }

  public static BlockRecord decode(BlockId block, byte[] value) {
    ValueReader in = new ValueReader("block record", VERSION, value);
    int length = in.i32();
    int checksum = in.i32();
    int wanted = in.u8();
    long references = in.i64();
    try {
      List<ServerId> servers = readServers(in);
      return readFields(
          in,
          references,
          (encoding, location) ->
              new BlockInfo(block, length, checksum, servers, wanted, encoding, location));
    } catch (IllegalArgumentException e) {
      throw new CorruptStateException("stored block " + block + ": " + e.getMessage());
    }
  }

  /** An unknown tag is refused: it might say where the data is. */
  private static BlockRecord readFields(
      ValueReader in, long references, BiFunction<BlockEncoding, Location, BlockInfo> info) {
    BlockEncoding encoding = BlockEncoding.PLAIN;
    Location location = Location.REPLICATED;
    long version = 0;
    long referencedBytes = 0;
    List<ServerId> bad = List.of();
    while (in.hasMore()) {
      int tag = in.u8();
      switch (tag) {
        case VERSION_TAG -> version = in.i64();
        case ENCODING_TAG -> encoding = readEncoding(in);
        case BAD_TAG -> bad = readServers(in);
        case REFERENCED_TAG -> referencedBytes = in.i64();
        default -> location = LocationField.read(tag, in);
      }
    }
    return new BlockRecord(
        info.apply(encoding, location), references, version, bad, referencedBytes);
  }

  private static List<ServerId> readServers(ValueReader in) {
    int count = in.u8();
    List<ServerId> servers = new ArrayList<>(Math.min(count, BlockInfo.REPLICAS_MAX));
    for (int i = 0; i < count; i++) {
      servers.add(new ServerId(in.u16()));
    }
    return servers;
  }
}
