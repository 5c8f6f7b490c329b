package io.distfs.server.dedup;

import io.distfs.server.compaction.CompactionContext;
import io.distfs.server.namespace.BlockRow;
import io.distfs.server.namespace.DedupTable;
import io.distfs.server.replication.ReplicaReader;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.message.BlockCopy;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.runtime.Scheduler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Works through the deduplication queue on the leader. The queue is in the replicated state, so the
 * next leader simply continues. One thread works; any reads the status.
 */
public final class Deduplicator {
  private static final Logger LOG = LoggerFactory.getLogger(Deduplicator.class);

  /**
   * A block that cannot be merged has been read in vain, so a degraded cluster sees few attempts.
   */
  static final long OBSTACLE_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Verifications must be recent when their round commits. */
  private static final long ROUND_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

  private final DedupPorts ports;
  private final LongSupplier nanoClock;
  private long nextBlock;
  private long resumeNanos;
  private volatile @Nullable FsException obstacle;

  /**
   * Over the parts of a server.
   *
   * @param copies sends a copy order, which a holder carries out by verifying its replica
   */
  public Deduplicator(
      CompactionContext context,
      ReplicaReader replicas,
      BiFunction<ServerId, BlockCopy, CompletableFuture<?>> copies) {
    this(new ClusterPorts(context, replicas, copies), Scheduler.current()::nanos);
  }

  Deduplicator(DedupPorts ports, LongSupplier nanoClock) {
    this.ports = ports;
    this.nanoClock = nanoClock;
    this.resumeNanos = nanoClock.getAsLong();
  }

  /** Continues to the end of the queue, or to the first obstacle. Called periodically. */
  public void run() {
    while (ports.isActive()
        && nanoClock.getAsLong() - resumeNanos >= 0
        && ports.read(DedupTable::pending) > 0) {
      List<BlockRow> queued =
          ports.read(table -> table.queued(nextBlock, Mutation.MergeBlocks.MERGES_MAX));
      if (queued.isEmpty()) {
        nextBlock = 0; // sessions commit their IDs in no common order
        return;
      }
      FsException failure = runRound(queued);
      obstacle = failure;
      if (failure != null) {
        LOG.debug("deduplication pauses: {}", failure.detail());
        resumeNanos = nanoClock.getAsLong() + OBSTACLE_PAUSE_NANOS;
      }
    }
  }

  private @Nullable FsException runRound(List<BlockRow> queued) {
    DedupRound round = new DedupRound(ports);
    long began = nanoClock.getAsLong();
    for (BlockRow block : queued) {
      round.decide(block);
      nextBlock = block.block().value() + 1;
      if (round.obstacle() != null
          || nanoClock.getAsLong() - began > ROUND_NANOS_MAX
          || !ports.isActive()) {
        break;
      }
    }
    try {
      if (!round.merges().isEmpty()) {
        ports.commit(new Mutation.MergeBlocks(round.merges()));
      }
      return round.obstacle();
    } catch (FsException e) {
      return e;
    }
  }

  /** The backlog, for {@code distfs status}. */
  public List<Activity> activities() {
    long pending = ports.isActive() ? ports.read(DedupTable::pending) : 0;
    FsException waiting = obstacle;
    String detail = pending + " blocks to check" + (waiting == null ? "" : "; " + waiting.detail());
    return pending == 0 ? List.of() : List.of(new Activity("dedup", detail, 0, -1, false));
  }
}
