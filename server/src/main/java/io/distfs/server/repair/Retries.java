package io.distfs.server.repair;

import io.distfs.shared.id.BlockId;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Exponential backoff for blocks whose action failed on every possible target. Bounded. Not
 * thread-safe.
 */
final class Retries {
  static final int BLOCKS_MAX = 8_192;

  private static final long DELAY_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
  private static final long DELAY_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** Four failures take 7 s, by when a server that has crashed is known to be silent. */
  private static final int FAILURES_LASTING = 4;

  private final Map<BlockId, Retry> blocks = new HashMap<>();

  /** When too many blocks fail to remember each, their whole priority backs off. */
  private final Map<Priority, Retry> priorities = new EnumMap<>(Priority.class);

  /** The failures of a block, and when it is tried next. */
  record Retry(int failures, long delayNanos, long dueNanos, String cause) {
    boolean isDue(long nowNanos) {
      return nowNanos - dueNanos >= 0;
    }

    boolean isLasting() {
      return failures >= FAILURES_LASTING;
    }
  }

  void failed(Action action, String cause, long nowNanos) {
    Retry last = blocks.get(action.block());
    if (last != null) {
      long delay = Math.min(DELAY_NANOS_MAX, 2 * last.delayNanos());
      blocks.put(action.block(), new Retry(last.failures() + 1, delay, nowNanos + delay, cause));
    } else if (blocks.size() < BLOCKS_MAX) {
      blocks.put(action.block(), new Retry(1, DELAY_NANOS_MIN, nowNanos + DELAY_NANOS_MIN, cause));
    } else {
      priorities.put(
          action.priority(),
          new Retry(FAILURES_LASTING, PAUSE_NANOS, nowNanos + PAUSE_NANOS, cause));
    }
  }

  /** The block's own backoff, or null. */
  @Nullable Retry of(BlockId block) {
    return blocks.get(block);
  }

  /** The block's own backoff, else that of its priority, or null. */
  @Nullable Retry of(Action action) {
    return blocks.getOrDefault(action.block(), priorities.get(action.priority()));
  }

  void forget(BlockId block) {
    blocks.remove(block);
  }

  /** Forgets pauses that are over, and blocks so long overdue that they must have been deleted. */
  void expire(long nowNanos) {
    priorities.values().removeIf(retry -> retry.isDue(nowNanos));
    blocks.values().removeIf(retry -> retry.isDue(nowNanos - DELAY_NANOS_MAX));
  }

  /** Lets every block be tried at once. */
  void clear() {
    blocks.clear();
    priorities.clear();
  }

  int size() {
    return blocks.size();
  }
}
