package io.distfs.server.security;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.metadata.MetadataState;
import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;

/**
 * Counts the blocks of which one server has the only copy, when it is to be replaced. Thread-safe.
 */
final class OnlyCopies {
  /** Who asks is cut off soon; the count goes on, and is there when he asks again. */
  private static final long ANSWER_MILLIS_MAX = 2_000;

  private static final int PAGE = 1_024;

  private final MetadataState state;

  /** Under way, or ended and not asked for since: one for each server at most. */
  private final Map<ServerId, CompletableFuture<Long>> counts = new ConcurrentHashMap<>();

  OnlyCopies(MetadataState state) {
    this.state = state;
  }

  /** The number; or exceptionally FsException EAGAIN while it is counted. */
  CompletableFuture<Long> count(ServerId server) {
    CompletableFuture<Long> counted =
        counts.computeIfAbsent(
            server,
            _ ->
                CompletableFuture.supplyAsync(
                    () -> look(server),
                    look ->
                        Scheduler.current().start(ThreadKind.DAEMON, "distfs-only-copies", look)));
    return Scheduler.current()
        .orTimeout(counted.copy(), Duration.ofMillis(ANSWER_MILLIS_MAX))
        .handle(
            (blocks, error) -> {
              if (error instanceof TimeoutException) {
                throw new FsException(
                    Errno.EAGAIN,
                    ("the leader is still checking whether server %s holds the only replica of a"
                            + " block: try again, or --wait 10m")
                        .formatted(server));
              }
              counts.remove(server, counted); // the next one is to hear what is so then
              if (error != null) {
                throw new FsException(Errno.EIO, "counting the copies: " + error, error);
              }
              return blocks;
            });
  }

  private long look(ServerId server) {
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      StateFacts facts = new StateFacts(snapshot);
      ClusterMap map = facts.clusterMap();
      long only = 0;
      List<BlockRow> page = facts.rowsAfter(new BlockId(0), PAGE);
      while (!page.isEmpty()) {
        only += page.stream().filter(block -> isOnlyThere(block, server, map)).count();
        page = facts.rowsAfter(page.getLast().block(), PAGE);
      }
      return only;
    }
  }

  private static boolean isOnlyThere(BlockRow block, ServerId server, ClusterMap map) {
    return block.isIntactOn(server)
        && !block.survivesOn(other -> !other.equals(server) && map.server(other) != null);
  }
}
