package io.distfs.shared.message;

import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.ServerId;
import java.util.List;

/**
 * Small blocks that travel down one chain together, and share each server's fsync. The payload
 * holds their bytes in order. The response has a {@link BlockPiece.Reply} for each.
 *
 * @param blocks each as its only chunk, all with the same chain
 */
public record BlockBatch(List<BlockPiece> blocks) {
  /** Most blocks in one batch. */
  public static final int BLOCKS_MAX = 16;

  /** Most bytes of all its blocks. */
  public static final int BYTES_MAX = Extent.BLOCK_BYTES_MAX;

  public BlockBatch {
    blocks = List.copyOf(blocks);
    if (blocks.isEmpty() || blocks.size() > BLOCKS_MAX) {
      throw new IllegalArgumentException("batch of " + blocks.size() + " blocks");
    }
    for (BlockPiece block : blocks) {
      if (block.offset() != 0
          || block.length() > BlockPiece.BYTES_MAX
          || !block.chain().equals(blocks.getFirst().chain())) {
        throw new IllegalArgumentException(
            "block " + block.block() + " is not one chunk for the batch's chain");
      }
    }
  }

  /** The servers after the receiver. */
  public List<ServerId> chain() {
    return blocks.getFirst().chain();
  }

  /** The length of its payload. */
  public int bytes() {
    return blocks.stream().mapToInt(BlockPiece::length).sum();
  }
}
