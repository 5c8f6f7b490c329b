package io.distfs.client.block;

import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.message.BlockRead;

/** Internal: the position of a range within a block. */
public record BlockSlice(BlockInfo block, int offset, int length) {
  /** The first offset behind it. */
  public int end() {
    return offset + length;
  }

  BlockRead request() {
    return new BlockRead(block.block(), offset, length, block.ticket());
  }
}
