package io.distfs.shared.message;

import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import java.util.List;

/**
 * The leader's verdict on a block of the deduplication queue.
 *
 * @param original an indexed block with the same bytes; the block itself if it is unique
 * @param version of the original's row before its replicas were verified
 * @param verified servers that have read the original from disk since
 */
public record BlockMerge(BlockId block, BlockId original, long version, List<ServerId> verified) {
  public BlockMerge {
    verified = List.copyOf(verified);
  }

  /** Enters a block in the index. */
  public static BlockMerge unique(BlockId block) {
    return new BlockMerge(block, block, 0, List.of());
  }

  /** Whether the block stays. */
  public boolean isUnique() {
    return block.equals(original);
  }
}
