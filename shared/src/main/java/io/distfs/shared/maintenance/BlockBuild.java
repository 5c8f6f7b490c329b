package io.distfs.shared.maintenance;

import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import java.util.List;

/**
 * Orders a server to store a new block that is the concatenation of these extents. The response is
 * the block's checksum, once it is durable.
 *
 * @param inode the file that the extents belong to
 * @param rows of the blocks that the extents reference, against which the server verifies them
 */
public record BlockBuild(BlockId block, InodeId inode, List<Extent> sources, List<BlockInfo> rows) {
  public BlockBuild {
    sources = List.copyOf(sources);
    rows = List.copyOf(rows);
  }

  /** Bytes of the new block. */
  public long length() {
    return sources.stream().mapToLong(Extent::length).sum();
  }
}
