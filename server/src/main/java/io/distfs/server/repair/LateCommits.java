package io.distfs.server.repair;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.BlockRow;
import io.distfs.shared.id.BlockId;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Rereads the rows of the IDs that were in open grants when an {@link Inventory} began. Such a
 * block may have been uploaded to a disk that is lost now, and be committed behind the first pass.
 * The passes are ever further apart. Not thread-safe.
 */
final class LateCommits {
  private static final long PERIOD_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);
  private static final long PERIOD_NANOS_MAX = TimeUnit.DAYS.toNanos(1);

  private final LongSupplier nanoClock;
  private final long firstUngranted;

  /** From the first ID to the exclusive end. */
  private final NavigableMap<Long, Long> ranges;

  /** What the current pass has yet to read of them. */
  private final NavigableMap<Long, Long> unread = new TreeMap<>();

  private long periodNanos = PERIOD_NANOS_MIN;
  private long dueNanos;

  LateCommits(StateFacts state, LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    firstUngranted = state.nextBlock();
    ranges = state.openGrants();
    dueNanos = nanoClock.getAsLong() + periodNanos;
  }

  boolean isDue() {
    return nanoClock.getAsLong() - dueNanos >= 0;
  }

  /** Visits at most a page of rows. */
  void step(StateFacts state, Consumer<BlockRow> visitor) {
    if (unread.isEmpty()) {
      // The first state may have lacked the grants of the last seconds.
      ranges.putIfAbsent(firstUngranted, state.nextBlock());
      unread.putAll(ranges);
    }
    Map.Entry<Long, Long> range = unread.pollFirstEntry();
    int count = Math.clamp(range.getValue() - range.getKey(), 1, TableWalk.PAGE);
    List<BlockRow> page =
        state.rowsAfter(new BlockId(range.getKey() - 1), count).stream()
            .takeWhile(row -> row.block().value() < range.getValue())
            .toList();
    page.forEach(visitor);
    if (page.size() == count && page.getLast().block().value() + 1 < range.getValue()) {
      unread.put(page.getLast().block().value() + 1, range.getValue());
    }
    if (unread.isEmpty()) {
      periodNanos = Math.min(PERIOD_NANOS_MAX, 2 * periodNanos);
      dueNanos = nanoClock.getAsLong() + periodNanos;
    }
  }
}
