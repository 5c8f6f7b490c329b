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
 * @param servers which servers have forced it, 1..{@link #REPLICAS_MAX}, distinct. A moved block
 *     has none in the table, and in a file map those that read it for a client
 * @param replicasWanted how many there should be; more than {@code servers} means repair is due
 * @param ticket internal: what a client with a scoped key presents to read it; otherwise empty
 */
@Supported
public record BlockInfo(
    BlockId block,
    int length,
    int checksum,
    List<ServerId> servers,
    int replicasWanted,
    BlockEncoding encoding,
    Location location,
    ByteString ticket) {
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
    if ((servers.isEmpty() && !location.isMoved()) || servers.size() > REPLICAS_MAX) {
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

  /** Without a ticket. */
  public BlockInfo(
      BlockId block,
      int length,
      int checksum,
      List<ServerId> servers,
      int replicasWanted,
      BlockEncoding encoding,
      Location location) {
    this(block, length, checksum, servers, replicasWanted, encoding, location, ByteString.EMPTY);
  }

  /** A replicated block. */
  public BlockInfo(
      BlockId block,
      int length,
      int checksum,
      List<ServerId> servers,
      int replicasWanted,
      BlockEncoding encoding) {
    this(block, length, checksum, servers, replicasWanted, encoding, Location.REPLICATED);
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
    return new BlockInfo(block, length, checksum, holders, wanted, encoding, location, ticket);
  }

  /** The same stored bytes, described by this encoding. */
  public BlockInfo withEncoding(BlockEncoding described) {
    return new BlockInfo(
        block, length, checksum, servers, replicasWanted, described, location, ticket);
  }

  /** Internal: the same block, to be read with this ticket. */
  public BlockInfo withTicket(ByteString given) {
    return new BlockInfo(
        block, length, checksum, servers, replicasWanted, encoding, location, given);
  }

  /**
   * Internal: whether an extent of this block is all of it. The ticket of such an extent reads the
   * block as it is stored. That of any other reads a <em>slice</em>: the extent's bytes, as if they
   * were a plain block.
   */
  public boolean isCoveredBy(Extent extent) {
    return extent.blockOffset() == 0 && extent.length() == logicalLength();
  }

  /** Internal: the same bytes in another form, on these servers. */
  public BlockInfo at(Location form, List<ServerId> holders) {
    return new BlockInfo(
        block, length, checksum, holders, Math.max(1, holders.size()), encoding, form, ticket);
  }

  /** As older clients see it: the servers that read a moved block pass for its holders. */
  public BlockInfo withoutLocation() {
    return location.isMoved() ? at(Location.REPLICATED, servers) : this;
  }

  /** Whether the rows allow that both hold the same data. Only their bytes can prove it. */
  public boolean resembles(BlockInfo other) {
    return length == other.length && checksum == other.checksum && encoding.equals(other.encoding);
  }
}
