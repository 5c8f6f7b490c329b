package io.distfs.server.metadata;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.query.StoredSnapshots;
import io.distfs.rules.query.StoredUsage;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.Reclaim;
import io.distfs.server.cluster.ReportBoard;
import io.distfs.server.raft.RaftEngine;
import io.distfs.server.space.SpaceAdmission;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.message.ServerReport;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the leader proposes by itself: frees deferred cuts and orphans nobody holds, and drops the
 * records of blocks that servers have deleted. The next round waits until what the last one
 * proposed is decided. Each method is for one thread.
 */
public final class LeaderDuties {
  /** Segments freed by one command: some milliseconds of work. */
  static final int SEGMENTS_PER_COLLECTION = 1024;

  /** An election takes a while, and may end with the same leader. */
  private static final long HAND_OVER_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final Logger LOG = LoggerFactory.getLogger(LeaderDuties.class);

  private final RaftEngine raft;
  private final MetadataState state;
  private final SpaceAdmission space;
  private final BooleanSupplier mayCollect;
  private final SystemCommands commands;
  private final StepwiseUpkeep snapshots;
  private final StepwiseUpkeep usage;
  private final CollectionPace pace;
  private final ReportBoard board;
  private final LongSupplier nanoClock;
  private long handedOverNanos;

  /** Log index at which there was nothing to free; the same state is not looked at twice. */
  private long barrenIndex = -1;

  /** Collections proposed and not decided: of a large file they go on for long. */
  private final AtomicInteger collections = new AtomicInteger();

  /** All else that is proposed and not decided. */
  private final AtomicInteger outstanding = new AtomicInteger();

  /**
   * The duties of one server.
   *
   * @param mayCollect whether orphans may be freed now
   */
  public LeaderDuties(
      MetadataContext context,
      SystemCommands commands,
      SpaceAdmission space,
      CollectionPace pace,
      BooleanSupplier mayCollect) {
    this.raft = context.raft();
    this.state = context.state();
    this.space = space;
    this.mayCollect = mayCollect;
    this.commands = commands;
    this.snapshots = new StepwiseUpkeep(commands, view -> new StoredSnapshots(view).upkeep());
    this.usage = new StepwiseUpkeep(commands, view -> new StoredUsage(view).upkeep());
    this.pace = pace;
    this.board = context.board();
    this.nanoClock = context.nanoClock();
    this.handedOverNanos = nanoClock.getAsLong() - HAND_OVER_NANOS;
  }

  /** One round, about twice a second; does nothing unless this server leads. */
  public void run() {
    if (!raft.isLeader()) {
      return;
    }
    boolean idle = outstanding.get() == 0;
    boolean collects = collections.get() > 0;
    if (!idle && collects) {
      return;
    }
    MetadataState.ToFree toFree = state.toFree(); // first: what sessions say of it may be newer
    try (MetaStore.Snapshot snapshot = state.snapshot()) {
      StateFacts facts = new StateFacts(snapshot);
      snapshots.run(snapshot);
      usage.run(snapshot);
      if (idle) {
        dropReclaimed(facts);
      }
      if (!collects && mayCollect.getAsBoolean()) {
        collectOrphans(facts, toFree);
      }
    }
  }

  /**
   * Whether metadata may grow, by what the servers last reported; has one with room lead in place
   * of one without. Several times a second, always by the same thread, which need not be that of
   * {@link #run}; only on the leader.
   */
  public void lookAtRoom(ServerId self) {
    ServerId heir = space.checkMetadataSpace(self);
    long now = nanoClock.getAsLong();
    if (heir != null && now - handedOverNanos >= HAND_OVER_NANOS) {
      handedOverNanos = now;
      LOG.warn("no disk space for metadata; transferring leadership to server {}", heir);
      raft.transferLeadership(heir);
    }
  }

  private void collectOrphans(StateFacts facts, MetadataState.ToFree toFree) {
    if (facts.hasDeferredCuts()
        || (toFree.index() != barrenIndex
            && toFree.orphan() > 0
            && toFree.orphan() <= facts.orphansReportedByAll())) {
      collect();
    } else {
      barrenIndex = toFree.index();
      pace.done(nanoClock.getAsLong());
    }
  }

  /** Again and again while there is more: many files may have been removed at once. */
  private void collect() {
    propose(
        new Mutation.CollectOrphans(SEGMENTS_PER_COLLECTION),
        collections,
        outcome -> {
          boolean more = outcome.result() instanceof Result.Collected collected && collected.more();
          if (!more) {
            pace.done(nanoClock.getAsLong());
          } else if (mayCollect.getAsBoolean() && !pace.givesWay(nanoClock.getAsLong())) {
            collect(); // else the next round goes on
          }
        });
  }

  private void dropReclaimed(StateFacts facts) {
    ServerId gone = facts.departedWithReclaims();
    if (gone != null) {
      Mutation done = new Mutation.ReclaimDone(gone, facts.newestReclaim(gone));
      propose(done, outstanding, outcome -> {});
    }
    for (ServerInfo server : facts.clusterMap().servers()) {
      ServerReport report = board.last(server.id());
      if (report != null && report.reclaimedUpTo() > 0) {
        List<Reclaim> oldest = facts.reclaims(server.id(), 0, 1);
        if (!oldest.isEmpty() && oldest.get(0).sequence() <= report.reclaimedUpTo()) {
          Mutation done = new Mutation.ReclaimDone(server.id(), report.reclaimedUpTo());
          propose(done, outstanding, outcome -> {});
        }
      }
    }
  }

  private void propose(Mutation mutation, AtomicInteger undecided, Consumer<Outcome> then) {
    undecided.incrementAndGet();
    var _ =
        commands
            .propose(mutation)
            .whenComplete(
                (outcome, failure) -> {
                  undecided.decrementAndGet();
                  if (failure == null) {
                    then.accept(outcome);
                  } else {
                    LOG.debug("{} not taken: {}", mutation, failure.getMessage());
                  }
                });
  }
}
