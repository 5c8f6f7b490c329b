package io.distfs.server.block;

import io.distfs.shared.id.BlockId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** The blocks that a store has gained since they were last taken. Bounded. Thread-safe. */
final class Arrivals {
  private static final int BLOCKS_MAX = 65_536;

  private final BlockingQueue<BlockId> blocks = new LinkedBlockingQueue<>(BLOCKS_MAX);
  private final AtomicBoolean overflowed = new AtomicBoolean();

  void add(BlockId block) {
    if (!blocks.offer(block)) {
      overflowed.set(true);
    }
  }

  /** See {@link BlockStorage#takeArrivals}. */
  boolean take(Consumer<BlockId> visitor) {
    List<BlockId> taken = new ArrayList<>();
    blocks.drainTo(taken);
    taken.forEach(visitor);
    return !overflowed.getAndSet(false);
  }
}
