package io.distfs.server.compaction;

import io.distfs.rules.row.ExtentTable;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import java.util.function.BiConsumer;

/** So many files, each with one page left of a block of 4 MiB; takes no memory itself. */
record SyntheticExtents(int blocks) implements ExtentTable {
  private static final long PRIME = 7919;

  /** Plans over a table of the given size and prints what has to be copied. */
  public static void main(String[] arguments) {
    ExtentTable table = new SyntheticExtents(Integer.parseInt(arguments[0]));
    long liveBytes = 0;
    for (long next = 0; next < Long.MAX_VALUE; ) {
      SparsePlanner.Plan plan =
          SparsePlanner.plan(table, Inodes.ALL, next, Long.MAX_VALUE, SparsePlanner.LAZY_PERCENT);
      liveBytes += plan.liveBytes();
      next = plan.end();
    }
    System.out.println("to copy " + liveBytes);
  }

  @Override
  public void forEach(Inodes inodes, BiConsumer<InodeId, Extent> visitor) {
    for (long file = 0; file < blocks; file++) {
      visitor.accept(
          new InodeId(2 + file), new Extent(0, 4096, new BlockId(1 + file * PRIME % blocks), 0));
    }
  }

  @Override
  public Referenced referenced(BlockId block) {
    return new Referenced(Extent.BLOCK_BYTES_MAX, 1);
  }
}
