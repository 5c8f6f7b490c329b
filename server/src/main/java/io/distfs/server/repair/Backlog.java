package io.distfs.server.repair;

import io.distfs.shared.id.BlockId;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Blocks that wait for an action: one bounded queue for each priority. A queue that overflows
 * remembers where the scan was, and is refilled from there, so blocks that keep failing cannot
 * starve those after them. Not thread-safe.
 */
final class Backlog {
  /** Of each priority. Some seconds of work even for the smallest blocks. */
  static final int BLOCKS_MAX = 8_192;

  private final Map<Priority, SequencedMap<BlockId, Hints>> queues = new EnumMap<>(Priority.class);
  private final Map<Priority, BlockId> resumeAfter = new EnumMap<>(Priority.class);

  /**
   * Adds a block that a scan found, unless the queue has overflowed and is still being refilled.
   */
  void offer(Priority priority, BlockId block) {
    if (resumeAfter.containsKey(priority)) {
      return;
    }
    if (!add(priority, block, Hints.NONE)) {
      resumeAfter.put(priority, new BlockId(block.value() - 1));
    }
  }

  /** Adds a block, or gives hints to one that waits; false if the queue is full. */
  boolean add(Priority priority, BlockId block, Hints hints) {
    SequencedMap<BlockId, Hints> queue = queue(priority);
    if (queue.size() >= BLOCKS_MAX && !queue.containsKey(block)) {
      return false;
    }
    queue.merge(block, hints, (earlier, later) -> later.equals(Hints.NONE) ? earlier : later);
    return true;
  }

  /** Removes the block that has waited longest; null if there is none. */
  Map.@Nullable Entry<BlockId, Hints> poll(Priority priority) {
    return queue(priority).pollFirstEntry();
  }

  /** Whether half of the queue is free. */
  boolean isLow(Priority priority) {
    return queue(priority).size() <= BLOCKS_MAX / 2;
  }

  /** The row after which to look for more blocks now; null if the queue needs no refill. */
  @Nullable BlockId refillAfter(Priority priority) {
    return isLow(priority) ? resumeAfter.get(priority) : null;
  }

  /** Notes how far the refill has come; null for the end of the table. */
  void refilledTo(Priority priority, @Nullable BlockId position) {
    resumeAfter.compute(priority, (_, _) -> position);
  }

  /** The scan has wrapped around, so queues that overflowed also miss blocks before that place. */
  void rewind() {
    resumeAfter.replaceAll((_, _) -> TableWalk.BEGINNING);
  }

  int size() {
    return queues.values().stream().mapToInt(Map::size).sum();
  }

  private SequencedMap<BlockId, Hints> queue(Priority priority) {
    return queues.computeIfAbsent(priority, _ -> new LinkedHashMap<>());
  }
}
