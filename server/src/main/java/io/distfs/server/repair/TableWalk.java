package io.distfs.server.repair;

import io.distfs.rules.row.BlockRow;
import io.distfs.shared.id.BlockId;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * One pass over the block table, in steps, each of which may read a newer snapshot. Not
 * thread-safe.
 */
final class TableWalk {
  /** Rows of one step: a few milliseconds. */
  static final int PAGE = 2_048;

  private final LongSupplier nanoClock;
  private BlockId position = new BlockId(0);
  private long workedNanos;

  TableWalk(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** Visits the next rows. Returns whether the pass ended with them. */
  boolean step(RepairSnapshot state, Consumer<BlockRow> visitor) {
    long began = nanoClock.getAsLong();
    List<BlockRow> page = state.rowsAfter(position, PAGE);
    for (BlockRow row : page) {
      visitor.accept(row);
      position = row.block();
    }
    workedNanos += nanoClock.getAsLong() - began;
    return page.size() < PAGE;
  }

  /** The time spent in steps, by which callers size the rest between passes. */
  long workedNanos() {
    return workedNanos;
  }
}
