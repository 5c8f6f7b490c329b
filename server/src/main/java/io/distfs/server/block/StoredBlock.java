package io.distfs.server.block;

import io.distfs.server.block.space.BlockIndex;
import io.distfs.server.block.space.BlockLocation;
import io.distfs.shared.id.BlockId;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * A block and its place in the store.
 *
 * @param position not negative; ascends with the file number, then with the offset in the file
 */
public record StoredBlock(BlockId block, long position) {
  /** Bytes of the block. */
  public int length() {
    return BlockLocation.length(position);
  }

  int file() {
    return BlockLocation.file(position);
  }

  /** The lowest position in a block file. */
  static long startOf(int file) {
    return BlockLocation.of(file, 0, 1) & Long.MAX_VALUE;
  }

  /** The first blocks from a position on. From the index, which also knows damaged slots. */
  static List<StoredBlock> from(BlockIndex index, long position, int countMax) {
    Comparator<StoredBlock> order = Comparator.comparingLong(StoredBlock::position);
    PriorityQueue<StoredBlock> first = new PriorityQueue<>(order.reversed());
    index.forEach(
        block -> {
          long location = index.get(block);
          long at = location & Long.MAX_VALUE;
          if (location != BlockLocation.NONE
              && at >= position
              && (first.size() < countMax || at < first.element().position())) {
            first.add(new StoredBlock(new BlockId(block), at));
            if (first.size() > countMax) {
              first.remove();
            }
          }
        });
    return first.stream().sorted(order).toList();
  }
}
