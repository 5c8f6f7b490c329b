package io.distfs.server.tier;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.raft.RaftEngine;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.route.Routes;
import io.distfs.shared.transport.BlockRpcs;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The rows of blocks for a gateway, whose own state may be older than its client's file map.
 * Thread-safe.
 */
public record BlockRows(RaftEngine raft, MetadataState state, Orders orders) {
  private static final Duration LIMIT = Duration.ofSeconds(2);

  /** Serves {@code BLOCK_ROW}: ENOENT if there is none. */
  public Routes.Handler<BlockId, BlockInfo> handler(Executor pool) {
    return (block, call) ->
        call.replyLater(
            raft.readBarrier()
                .thenApplyAsync(_ -> local(block).orElseThrow(() -> absent(block)), pool));
  }

  Optional<BlockInfo> local(BlockId block) {
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      return Optional.ofNullable(new StateFacts(snapshot).block(block));
    }
  }

  /** Whether the local state proves that the block has left the table for good. */
  boolean isGarbage(BlockId block) {
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      return new StateFacts(snapshot).isGarbage(block);
    }
  }

  /** The leader's row; the local one if no leader responds. Blocks no thread meanwhile. */
  CompletableFuture<Optional<BlockInfo>> current(BlockId block, Optional<BlockInfo> local) {
    ServerId leader = raft.leader();
    if (leader == null) {
      return CompletableFuture.completedFuture(local);
    }
    return orders
        .call(leader, BlockRpcs.BLOCK_ROW, block, LIMIT)
        .thenApply(Optional::of)
        .exceptionally(
            error ->
                error.getCause() instanceof FsException known && known.errno() == Errno.ENOENT
                    ? Optional.empty()
                    : local);
  }

  static FsException absent(BlockId block) {
    return new FsException(Errno.ENOENT, "block " + block + " is not here");
  }
}
