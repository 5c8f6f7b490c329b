package io.distfs.shared.maintenance;

import io.distfs.shared.fs.BlockEncoding;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import java.util.List;

/**
 * Orders a server to store a new block that is the concatenation of these extents. The response is
 * {@link Built}, once it is durable.
 *
 * @param inode the file that the extents belong to
 * @param rows of the blocks that the extents reference, against which the server verifies them
 * @param inline bytes that follow the extents. They are sent, since the server's state may lag
 */
public record BlockBuild(
    BlockId block,
    InodeId inode,
    List<Extent> sources,
    List<BlockInfo> rows,
    ByteString inline,
    BlockEncoding.Codec codec) {
  public BlockBuild {
    sources = List.copyOf(sources);
    rows = List.copyOf(rows);
  }

  /** Of extents alone. */
  public BlockBuild(BlockId block, InodeId inode, List<Extent> sources, List<BlockInfo> rows) {
    this(block, inode, sources, rows, ByteString.EMPTY, codecOf(rows));
  }

  /** With inline data, from feature level 15. */
  public BlockBuild withInline(ByteString bytes, BlockEncoding.Codec wanted) {
    return new BlockBuild(block, inode, sources, rows, bytes, wanted);
  }

  /** What the server has stored. */
  public record Built(int checksum, BlockEncoding encoding) {}

  /** The codec of the new block: compressed data stays compressed. */
  private static BlockEncoding.Codec codecOf(List<BlockInfo> rows) {
    return rows.stream()
        .map(BlockInfo::encoding)
        .filter(BlockEncoding::isCompressed)
        .map(BlockEncoding::codec)
        .findFirst()
        .orElse(BlockEncoding.Codec.NONE);
  }

  /** The row of the new block. */
  public BlockInfo row(Built built, List<ServerId> servers, int replicasWanted) {
    BlockEncoding encoding = built.encoding();
    int stored =
        encoding.isCompressed()
            ? encoding.frameOffset(encoding.frameBytes().size())
            : (int) length();
    return new BlockInfo(block, stored, built.checksum(), servers, replicasWanted, encoding);
  }

  /** Logical bytes of the new block. */
  public long length() {
    return sources.stream().mapToLong(Extent::length).sum() + inline.length();
  }
}
