package io.distfs.server.dedup;

import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.DedupTable;
import io.distfs.server.leader.LeaderContext;
import io.distfs.server.replication.ReplicaReader;
import io.distfs.server.task.Blocked;
import io.distfs.server.task.Failures;
import io.distfs.server.task.RetrySet;
import io.distfs.server.task.Step;
import io.distfs.server.task.Task;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.message.BlockCopy;
import io.distfs.shared.message.BlockMerge;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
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
public final class Deduplicator implements Task {
  private static final Logger LOG = LoggerFactory.getLogger(Deduplicator.class);

  /**
   * A block that cannot be merged has been read in vain, so a degraded cluster sees few attempts.
   */
  private static final Duration OBSTACLE_PAUSE = Duration.ofSeconds(1);

  /** Verifications must be recent when their round commits. */
  private static final long ROUND_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

  private final DedupPorts ports;
  private final LongSupplier nanoClock;
  private final RetrySet<BlockId> retries;
  private long nextBlock;
  private volatile @Nullable FsException obstacle;

  /**
   * Over the parts of a server.
   *
   * @param copies sends a copy order, which a holder carries out by verifying its replica
   */
  public Deduplicator(
      LeaderContext context,
      ReplicaReader replicas,
      BiFunction<ServerId, BlockCopy, CompletableFuture<?>> copies) {
    this(new ClusterPorts(context, replicas, copies), Scheduler.current()::nanos);
  }

  Deduplicator(DedupPorts ports, LongSupplier nanoClock) {
    this.ports = ports;
    this.nanoClock = nanoClock;
    this.retries = new RetrySet<>("block", nanoClock);
  }

  /** Decides about the next batch of the queue. */
  @Override
  public Step step() {
    long pending = ports.read(DedupTable::pending);
    if (pending == 0) {
      retries.clear();
      return Step.IDLE;
    }
    List<BlockRow> queued =
        ports.read(table -> table.queued(nextBlock, Mutation.MergeBlocks.MERGES_MAX));
    if (queued.isEmpty()) {
      nextBlock = 0; // sessions commit their IDs in no common order
      retries.endPass();
      return Step.IDLE;
    }
    FsException failure = runRound(queued);
    obstacle = failure;
    if (failure == null) {
      return new Step.Progress(pending);
    }
    LOG.debug("deduplication pauses: {}", failure.detail());
    return new Step.Waiting(failure.detail(), OBSTACLE_PAUSE);
  }

  @Override
  public @Nullable Blocked blocked() {
    return retries.oldest();
  }

  @Override
  public void reset() {
    retries.clear();
    obstacle = null;
  }

  private @Nullable FsException runRound(List<BlockRow> queued) {
    DedupRound round = new DedupRound(ports);
    long began = nanoClock.getAsLong();
    FsException failure = null;
    for (BlockRow block : queued) {
      failure = retries.skips(block.block()) ? null : decide(round, block);
      nextBlock = block.block().value() + 1;
      if (failure != null || nanoClock.getAsLong() - began > ROUND_NANOS_MAX || !ports.isActive()) {
        break;
      }
    }
    try {
      retries.commit(
          round.merges(),
          BlockMerge::block,
          merges -> ports.commit(new Mutation.MergeBlocks(merges)));
      return failure;
    } catch (FsException e) {
      return e;
    }
  }

  /** Returns the failure that the whole queue has to wait for, if any. */
  private @Nullable FsException decide(DedupRound round, BlockRow block) {
    try {
      round.decide(block);
      return null;
    } catch (FsException e) {
      return !Failures.isExpected(e) && retries.refuse(block.block(), e.detail()) ? null : e;
    }
  }

  /** The backlog, for {@code distfs status}. */
  public List<Activity> activities() {
    long pending = ports.read(DedupTable::pending);
    FsException waiting = obstacle;
    String detail = pending + " blocks to check" + (waiting == null ? "" : "; " + waiting.detail());
    return pending == 0 ? List.of() : List.of(new Activity("dedup", detail, 0, -1, false));
  }
}
