package io.distfs.server.block;

import io.distfs.shared.id.BlockId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BooleanSupplier;

/**
 * Serializes rewrites and deletions of one block, so that a rewrite cannot bring back what was
 * reported deleted. Other blocks never wait. Thread-safe; one entry for each thread at work.
 */
public final class BlockLocks {
  private final ConcurrentMap<BlockId, CompletableFuture<Boolean>> held = new ConcurrentHashMap<>();

  /** Runs an action alone on a block and returns its result. ETIMEDOUT behind one that hangs. */
  public boolean exclusively(BlockId block, BooleanSupplier action) {
    CompletableFuture<Boolean> mine = new CompletableFuture<>();
    for (var other = held.putIfAbsent(block, mine);
        other != null;
        other = held.putIfAbsent(block, mine)) {
      BlockFiles.await(other, "rewriting block " + block);
    }
    try {
      return action.getAsBoolean();
    } finally {
      var _ = held.remove(block);
      mine.complete(true);
    }
  }
}
