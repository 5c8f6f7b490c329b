package io.distfs.server.assembly;

import io.distfs.server.metadata.VerifyService;
import io.distfs.server.tier.Gateway;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.sizing.Hardware;
import java.util.concurrent.ExecutorService;

/** The thread pools of a server. They outlive the network and Raft, which hand them tasks. */
record ServerPools(
    ExecutorService readers,
    ExecutorService keepAlives,
    ExecutorService blockRequests,
    ExecutorService copiers,
    ExecutorService verifier,
    ExecutorService maintenance,
    ExecutorService builders,
    ExecutorService movers,
    ExecutorService decoders) {
  private static final int READERS = Hardware.sizes().queryThreads();
  private static final int READS_QUEUED_MAX = 256 * READERS;

  /** For abandons and salvage; each disk has its own threads for reads and writes. */
  private static final int BLOCK_REQUESTS = 4;

  private static final int BLOCK_REQUESTS_QUEUED_MAX = 1024;

  /**
   * Twice what a leader has in flight for a server with one hard disk: orders of its predecessor
   * may remain.
   */
  private static final int COPIES_QUEUED_MAX = 128;

  private static final int MAINTAINERS = 3;
  private static final int MAINTENANCE_QUEUED_MAX = 64;

  /** A leader orders one at a time; the others are of its predecessors. */
  private static final int BUILDS_QUEUED_MAX = 4;

  /** Each holds a block with its shards: up to 20 MiB of the heap. */
  private static final int MOVERS = 2;

  private static final int DECODERS = 4;

  static ServerPools start(Closing closing, Metrics metrics) {
    return new ServerPools(
        Pools.of(closing, metrics, "distfs-read", READERS, READS_QUEUED_MAX),
        Pools.of(closing, metrics, "distfs-keep-alive", 1, READS_QUEUED_MAX),
        Pools.of(
            closing, metrics, "distfs-block-request", BLOCK_REQUESTS, BLOCK_REQUESTS_QUEUED_MAX),
        Pools.of(
            closing,
            metrics,
            "distfs-copy",
            Hardware.sizes().repairThreads(),
            COPIES_QUEUED_MAX * Hardware.sizes().busyRepairCopiesMax()),
        Pools.of(closing, metrics, "distfs-verify", 1, VerifyService.QUEUED_MAX),
        Pools.of(closing, metrics, "distfs-maintenance", MAINTAINERS, MAINTENANCE_QUEUED_MAX),
        Pools.of(closing, metrics, "distfs-block-build", 1, BUILDS_QUEUED_MAX),
        Pools.of(closing, metrics, "distfs-move", MOVERS, COPIES_QUEUED_MAX),
        Pools.of(closing, metrics, "distfs-decode", DECODERS, Gateway.READS_MAX));
  }
}
