package io.distfs.server.block;

import io.distfs.server.block.format.BlockList;
import io.distfs.server.block.space.BlockIndex;
import io.distfs.server.block.space.BlockLocation;
import io.distfs.shared.id.BlockId;
import java.util.ArrayList;
import java.util.List;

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

  /** The number of its block file. */
  public int file() {
    return BlockLocation.file(position);
  }

  /** The lowest position in a block file. */
  static long startOf(int file) {
    return BlockLocation.of(file, 0, 1) & Long.MAX_VALUE;
  }

  /** The first blocks from a position on. From the index, which also knows damaged slots. */
  static List<StoredBlock> from(BlockIndex index, long position, int countMax) {
    List<StoredBlock> first = new ArrayList<>();
    for (Integer file = BlockLocation.file(position);
        file != null && first.size() < countMax;
        file = index.order().fileAfter(file)) {
      for (BlockList.Entry entry : index.order().inFile(file).entries()) {
        long at = BlockLocation.of(file, entry.unit(), entry.length()) & Long.MAX_VALUE;
        if (at >= position && first.size() < countMax) {
          first.add(new StoredBlock(new BlockId(entry.block()), at));
        }
      }
    }
    return first;
  }
}
