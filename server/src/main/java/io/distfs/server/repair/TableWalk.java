package io.distfs.server.repair;

import io.distfs.rules.row.BlockRow;
import io.distfs.shared.id.BlockId;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * One pass over the block table in key order, in steps, each of which may read a newer snapshot. A
 * pass that starts within the table wraps around at its end. Not thread-safe.
 */
final class TableWalk {
  /** Rows of one step: a few milliseconds. */
  static final int PAGE = 2_048;

  /** Before the first row. */
  static final BlockId BEGINNING = new BlockId(0);

  private static final long ROUTINE_NANOS_MIN = TimeUnit.MINUTES.toNanos(10);
  private static final long ROUTINE_NANOS_MAX = TimeUnit.HOURS.toNanos(12);

  private final LongSupplier nanoClock;
  private final BlockId start;
  private BlockId position;
  private boolean hasWrapped;
  private long rows;
  private long workedNanos;

  TableWalk(LongSupplier nanoClock) {
    this(nanoClock, BEGINNING);
  }

  TableWalk(LongSupplier nanoClock, BlockId after) {
    this.nanoClock = nanoClock;
    this.start = after;
    this.position = after;
  }

  /** The time between passes that no event calls for: they average a row per millisecond. */
  static long routineNanos(long rows) {
    return Math.clamp(TimeUnit.MILLISECONDS.toNanos(rows), ROUTINE_NANOS_MIN, ROUTINE_NANOS_MAX);
  }

  /** Visits the next rows. Returns whether the pass ended with them. */
  boolean step(RepairSnapshot state, Consumer<BlockRow> visitor) {
    long began = nanoClock.getAsLong();
    List<BlockRow> page =
        state.rowsAfter(position, PAGE).stream()
            .takeWhile(row -> !hasWrapped || row.block().value() <= start.value())
            .toList();
    for (BlockRow row : page) {
      visitor.accept(row);
      position = row.block();
    }
    rows += page.size();
    workedNanos += nanoClock.getAsLong() - began;
    if (page.size() < PAGE && !hasWrapped && !start.equals(BEGINNING)) {
      hasWrapped = true;
      position = BEGINNING;
      return false;
    }
    return page.size() < PAGE;
  }

  /** The next step reads the rows after this ID. */
  BlockId position() {
    return position;
  }

  long rows() {
    return rows;
  }

  /** The time spent in steps, by which callers size the rest between passes. */
  long workedNanos() {
    return workedNanos;
  }
}
