package io.distfs.shared.fs;

import io.distfs.shared.Supported;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import java.util.List;

/**
 * What the block table says of one block.
 *
 * @param length stored bytes, 1..{@link Extent#BLOCK_BYTES_MAX}
 * @param checksum CRC32C over the block's CRC32Cs (one per 4 KiB, little-endian, in order)
 * @param servers which servers have forced it, 1..{@link #REPLICAS_MAX}, distinct
 * @param replicasWanted how many there should be; more than {@code servers} means repair is due
 */
@Supported
public record BlockInfo(
    BlockId block,
    int length,
    int checksum,
    List<ServerId> servers,
    int replicasWanted,
    BlockEncoding encoding) {
  /** Greatest number of replicas. */
  public static final int REPLICAS_MAX = 7;

  /** Bytes each checksum of a block covers. */
  public static final int CHECKSUM_UNIT_BYTES = 4096;

  public BlockInfo {
    servers = List.copyOf(servers);
    if (length < 1 || length > Extent.BLOCK_BYTES_MAX) {
      throw new IllegalArgumentException("block length out of range: " + length);
    }
    if (encoding.isCompressed() && encoding.frameOffset(encoding.frameBytes().size()) != length) {
      throw new IllegalArgumentException(
          "block of " + length + " bytes with frames of " + encoding.frameBytes());
    }
    if (servers.isEmpty() || servers.size() > REPLICAS_MAX) {
      throw new IllegalArgumentException("block with " + servers.size() + " servers");
    }
    for (int i = 1; i < servers.size(); i++) {
      if (servers.subList(0, i).contains(servers.get(i))) {
        throw new IllegalArgumentException("block with a server twice: " + servers);
      }
    }
    if (replicasWanted < 1 || replicasWanted > REPLICAS_MAX) {
      throw new IllegalArgumentException("block that wants " + replicasWanted + " replicas");
    }
  }

  /**
   * A plain block. To change an existing one use {@link #withServers}, which keeps its encoding.
   */
  public BlockInfo(
      BlockId block, int length, int checksum, List<ServerId> servers, int replicasWanted) {
    this(block, length, checksum, servers, replicasWanted, BlockEncoding.PLAIN);
  }

  /** Bytes of file data in it, which is what extents address. */
  public int logicalLength() {
    return encoding.isCompressed() ? encoding.logicalLength() : length;
  }

  /** The same block on other servers. */
  public BlockInfo withServers(List<ServerId> holders, int wanted) {
    return new BlockInfo(block, length, checksum, holders, wanted, encoding);
  }

  /** The same stored bytes, described by this encoding. */
  public BlockInfo withEncoding(BlockEncoding described) {
    return new BlockInfo(block, length, checksum, servers, replicasWanted, described);
  }

  /** Whether the rows allow that both hold the same data. Only their bytes can prove it. */
  public boolean resembles(BlockInfo other) {
    return length == other.length && checksum == other.checksum && encoding.equals(other.encoding);
  }
}
