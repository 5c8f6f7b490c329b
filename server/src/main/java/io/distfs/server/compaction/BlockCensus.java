package io.distfs.server.compaction;

import io.distfs.rules.row.ExtentTable;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * How many extents reference each block, and how many bytes they cover. Holds the lowest block IDs
 * that fit into 16 MiB; {@link #end} is where the next census begins. Not thread-safe.
 */
final class BlockCensus {
  static final int SLOTS_MAX = 1 << 20;
  private static final int SLOTS_MIN = 64;
  private static final long MIX = 0x9E3779B97F4A7C15L;

  private final long from;
  private long end;

  // Open addressing; a slot without extents is free.
  private long[] blocks = new long[SLOTS_MIN];
  private int[] bytes = new int[SLOTS_MIN];
  private int[] extents = new int[SLOTS_MIN];
  private int size;

  /** The extents of one block. Shared bytes count once for each reference. */
  record Usage(BlockId block, int bytes, int extents) {}

  /** Counts the extents of these inodes in blocks {@code from <= id < to}. */
  static BlockCensus take(ExtentTable table, ExtentTable.Inodes inodes, long from, long to) {
    BlockCensus census = new BlockCensus(from, to);
    table.forEach(inodes, (_, extent) -> census.add(extent));
    return census;
  }

  private BlockCensus(long from, long end) {
    this.from = from;
    this.end = end;
  }

  /** Blocks from this ID on are not counted. */
  long end() {
    return end;
  }

  void forEach(Consumer<Usage> visitor) {
    for (int slot = 0; slot < blocks.length; slot++) {
      if (extents[slot] > 0) {
        visitor.accept(new Usage(new BlockId(blocks[slot]), bytes[slot], extents[slot]));
      }
    }
  }

  private void add(Extent extent) {
    if (size >= blocks.length / 4 * 3) {
      makeRoom();
    }
    count(extent.block().value(), extent.length(), 1);
  }

  private void count(long block, long moreBytes, long moreExtents) {
    if (block >= from && block < end && moreExtents > 0) {
      int slot = slot(block);
      size += extents[slot] == 0 ? 1 : 0;
      blocks[slot] = block;
      bytes[slot] = Math.clamp(bytes[slot] + moreBytes, 0, Integer.MAX_VALUE);
      extents[slot] = Math.clamp(extents[slot] + moreExtents, 0, Integer.MAX_VALUE);
    }
  }

  /**
   * Doubles the table; at its limit, leaves the highest quarter of the blocks to the next census.
   */
  private void makeRoom() {
    if (blocks.length == SLOTS_MAX) {
      end = upperQuartile();
    }
    long[] oldBlocks = blocks;
    int[] oldBytes = bytes;
    int[] oldExtents = extents;
    blocks = new long[Math.min(SLOTS_MAX, 2 * oldBlocks.length)];
    bytes = new int[blocks.length];
    extents = new int[blocks.length];
    size = 0;
    for (int slot = 0; slot < oldBlocks.length; slot++) {
      count(oldBlocks[slot], oldBytes[slot], oldExtents[slot]);
    }
  }

  private long upperQuartile() {
    long[] sorted = blocks.clone(); // free slots are 0 and come first
    Arrays.sort(sorted);
    return sorted[sorted.length - size / 4];
  }

  private int slot(long block) {
    int mask = blocks.length - 1;
    int slot = (int) ((block * MIX) >>> Integer.SIZE) & mask;
    while (extents[slot] > 0 && blocks[slot] != block) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }
}
