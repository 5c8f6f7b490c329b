package io.distfs.server.repair;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.BlockRow;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.disk.DiskArray;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.LostCopies;
import io.distfs.shared.runtime.Futures;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a server's blocks with the rows that list it, and reports the missing ones, as after a
 * block file could not be read. The first pass begins once the server has caught up with the log;
 * further ones follow ever less often, at least daily. It starts over when a disk comes or goes.
 * Confined to one thread, but for {@link #isTaken}.
 *
 * <p>The local state may lag, and list a block that was deleted since. The leader goes by its own
 * row.
 */
public final class Inventory {
  private static final Logger LOG = LoggerFactory.getLogger(Inventory.class);

  private static final long PERIOD_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);
  private static final long PERIOD_NANOS_MAX = TimeUnit.DAYS.toNanos(1);
  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** The least rest after a pass, in multiples of its duration. */
  private static final int REST = 50;

  private final ServerId self;
  private final Supplier<MetaStore.Snapshot> state;
  private final DiskArray store;
  private final LeaderClient leader;
  private final LongSupplier nanoClock;
  private final List<BlockId> missing = new ArrayList<>();
  private OptionalLong leaderIndex = OptionalLong.empty();
  private TableWalk walk;
  private @Nullable LateCommits late;
  private long periodNanos = PERIOD_NANOS_MIN;
  private long dueNanos;
  private long reported;
  private long generation = -1;
  private volatile long takenGeneration = -1;

  /** An inventory of that store. */
  public Inventory(
      ServerId self,
      Supplier<MetaStore.Snapshot> state,
      DiskArray store,
      LeaderClient leader,
      LongSupplier nanoClock) {
    this.self = self;
    this.state = state;
    this.store = store;
    this.leader = leader;
    this.nanoClock = nanoClock;
    this.walk = new TableWalk(nanoClock);
    this.dueNanos = nanoClock.getAsLong();
  }

  /** Whether a pass is complete, and the rows show all that it found. */
  public boolean isTaken() {
    return takenGeneration == store.generation();
  }

  /** Works for a moment if a pass is due; called about ten times a second. */
  public void run() {
    long began = nanoClock.getAsLong();
    if (generation != store.generation()) {
      generation = store.generation();
      leaderIndex = OptionalLong.empty();
      missing.clear();
      late = null;
      walk = new TableWalk(nanoClock);
      periodNanos = PERIOD_NANOS_MIN;
      dueNanos = began;
    }
    boolean more = isDue();
    while (more) {
      // Status waits only for the first pass, so later passes over the table read one page a call.
      more = step() && (!isTaken() || isLateDue()) && nanoClock.getAsLong() - began < STEP_NANOS;
    }
  }

  /** Whether a walk is due or under way. For the thread that calls {@link #run}. */
  public boolean isDue() {
    return nanoClock.getAsLong() - dueNanos >= 0 || isLateDue();
  }

  private boolean isLateDue() {
    return late != null && late.isDue();
  }

  /** Returns whether another step can follow at once. */
  private boolean step() {
    if (leaderIndex.isEmpty()) {
      CompletableFuture<Long> index = leader.appliedIndex();
      if (!leaderResponds(index)) {
        return false;
      }
      leaderIndex = OptionalLong.of(index.resultNow());
    }
    if (!reportMissing()) { // what an earlier step could not report
      return false;
    }
    boolean ended = false;
    MetaStore.Snapshot view = state.get();
    try (RepairSnapshot snapshot = RepairSnapshot.of(view)) {
      if (snapshot.appliedIndex() < leaderIndex.getAsLong()) {
        return false;
      }
      if (late == null) {
        late = new LateCommits(new StateFacts(view), nanoClock);
      }
      if (late.isDue()) {
        late.step(new StateFacts(view), this::check);
      } else {
        ended = walk.step(snapshot, this::check);
      }
    }
    if (!reportMissing()) {
      return false;
    }
    if (ended) {
      finishPass();
    }
    return !ended;
  }

  private void finishPass() {
    if (reported > 0) {
      LOG.warn(
          "{} blocks that should be here are not: they are copied from other servers", reported);
      reported = 0;
    }
    takenGeneration = generation;
    periodNanos = Math.max(periodNanos, REST * walk.workedNanos());
    dueNanos = nanoClock.getAsLong() + periodNanos;
    periodNanos = Math.min(PERIOD_NANOS_MAX, 2 * periodNanos);
    walk = new TableWalk(nanoClock);
  }

  private void check(BlockRow row) {
    if (row.isIntactOn(self) && !store.contains(row.block())) {
      missing.add(row.block());
    }
  }

  /** Returns whether the leader has taken all of them. */
  private boolean reportMissing() {
    while (!missing.isEmpty()) {
      List<BlockId> next = missing.subList(0, Math.min(missing.size(), LostCopies.BLOCKS_MAX));
      if (!leaderResponds(leader.reportBad(new LostCopies(self, next)))) {
        return false;
      }
      reported += next.size();
      next.clear();
    }
    return true;
  }

  private static boolean leaderResponds(CompletableFuture<?> request) {
    Throwable failure = Futures.awaitFailure(request);
    if (failure != null) {
      LOG.debug("the inventory waits for the leader: {}", String.valueOf(failure));
    }
    return failure == null;
  }
}
