package io.distfs.server.repair;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.disk.DiskArray;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.replication.Reclaimer;
import io.distfs.server.replication.Sweeper;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Looks for blocks in the local store that no row lists there: has garbage swept, and reports
 * strays, which only the leader may have deleted. Confined to one thread, but for {@link
 * #uncommittedBlock}.
 */
public final class StoreAudit {
  private static final long PERIOD_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);
  private static final long PERIOD_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

  /** The least rest after a walk or a check, in multiples of its duration. */
  private static final int REST = 50;

  private final Parts parts;

  /**
   * Unlisted at the last check. Those that were merely queued for deletion are gone once the queue
   * is done.
   */
  private final List<BlockId> unlisted = new ArrayList<>();

  private final UnlistedBlocks search;
  private @Nullable Round lastWalk;
  private @Nullable Round lastCheck;
  private long newestReclaim;
  private boolean isUnsettled;
  private long periodNanos = PERIOD_NANOS_MIN;
  private volatile List<BlockId> uncommitted = List.of();

  /**
   * What the audit works with; all of it stays the caller's.
   *
   * @param caughtUp whether the server has caught up with the log since it started
   */
  public record Parts(
      ServerId self,
      MetadataState state,
      DiskArray store,
      Sweeper sweeper,
      Reclaimer reclaimer,
      Consumer<BlockId> strays,
      BooleanSupplier caughtUp,
      LongSupplier nanoClock) {}

  /** What the findings depend on. */
  private record Inputs(
      long appliedIndex, long blocks, long epoch, long disks, boolean caughtUp, long moveGrant) {}

  /** A walk so far, or a check, with the inputs at its start. */
  private record Round(Inputs inputs, long endedNanos, long tookNanos) {}

  /** An audit over these parts. */
  public StoreAudit(Parts parts) {
    this.parts = parts;
    this.search = new UnlistedBlocks(parts.self(), parts.store(), parts.sweeper()::sweep);
  }

  /**
   * The ID of a stored block that had no row at the last check and may still get one; 0 if there
   * was none.
   */
  public long uncommittedBlock() {
    return uncommitted.stream().mapToLong(BlockId::value).findFirst().orElse(0);
  }

  /** All such blocks. */
  public List<BlockId> uncommitted() {
    return uncommitted;
  }

  /** Does a bounded part of what is due; called about once a second, which paces a walk. */
  public void run() {
    Inputs now =
        new Inputs(
            parts.state().appliedIndex(),
            parts.store().usage().blocks(),
            parts.state().clusterMap().epoch(),
            parts.store().generation(),
            parts.caughtUp().getAsBoolean(),
            moveGrant());
    search.takeArrivals();
    if (lastWalk == null || (!search.isWalking() && isWalkDue(lastWalk, now))) {
      search.beginWalk();
      lastWalk = new Round(now, nanos(), 0);
    }
    boolean wasWalking = search.isWalking();
    if (wasWalking) {
      lastWalk = walk(lastWalk);
    }
    if (lastCheck == null || (wasWalking && !search.isWalking()) || isCheckDue(lastCheck, now)) {
      lastCheck = check(now);
    }
    if (parts.reclaimer().doneUpTo() >= newestReclaim) {
      unlisted.stream().filter(parts.store()::contains).forEach(parts.strays());
      unlisted.clear();
    }
  }

  /** A new one turns the shards of an interrupted move into garbage. */
  private long moveGrant() {
    try (MetaStore.Snapshot snapshot = parts.state().snapshot()) {
      return new StateFacts(snapshot).moveGrantEnd();
    }
  }

  private long nanos() {
    return parts.nanoClock().getAsLong();
  }

  private boolean hasRested(Round round, long nanosMin) {
    return nanos() - round.endedNanos() >= Math.max(nanosMin, REST * round.tookNanos());
  }

  private boolean isDraining() {
    return parts.state().serverStates().of(parts.self()).isDeparting();
  }

  private boolean isWalkDue(Round before, Inputs now) {
    boolean isUrgent =
        now.epoch() != before.inputs().epoch()
            || now.disks() != before.inputs().disks()
            || now.caughtUp() != before.inputs().caughtUp()
            || isDraining();
    if (search.hasOverflowed()) {
      return hasRested(before, PERIOD_NANOS_MIN);
    }
    return !now.equals(before.inputs())
        && hasRested(
            before, isUrgent ? PERIOD_NANOS_MIN : TableWalk.routineNanos(search.rowsWalked()));
  }

  private boolean isCheckDue(Round before, Inputs now) {
    boolean isUrgent =
        now.moveGrant() != before.inputs().moveGrant()
            || now.caughtUp() != before.inputs().caughtUp()
            || isDraining();
    return search.hasManyArrivals()
        || (search.awaitsCheck() && hasRested(before, PERIOD_NANOS_MIN))
        || (isUnsettled && hasRested(before, periodNanos))
        || (!now.equals(before.inputs())
            && hasRested(before, isUrgent ? PERIOD_NANOS_MIN : PERIOD_NANOS_MAX));
  }

  private Round walk(Round soFar) {
    long began = nanos();
    try (RepairSnapshot state = RepairSnapshot.of(parts.state().snapshot())) {
      search.walk(state);
    }
    long ended = nanos();
    return new Round(soFar.inputs(), ended, soFar.tookNanos() + ended - began);
  }

  private Round check(Inputs inputs) {
    long began = nanos();
    try (RepairSnapshot state = RepairSnapshot.of(parts.state().snapshot())) {
      UnlistedBlocks.Found found = search.check(state);
      if (inputs.caughtUp()) {
        uncommitted = found.uncommitted();
        // An uncommitted block turns into garbage when its grant ends, which nothing announces.
        isUnsettled = !uncommitted.isEmpty() || !found.strays().isEmpty();
        if (unlisted.isEmpty()) { // or the end of a busy deletion queue would never be reached
          unlisted.addAll(found.strays());
          newestReclaim = state.newestReclaim(parts.self());
        }
      }
    }
    // An adopted disk has more strays than one check takes: that is no reason to back off.
    periodNanos =
        isUnsettled && !search.isWalking() && !search.hasOverflowed()
            ? Math.min(PERIOD_NANOS_MAX, 2 * periodNanos)
            : PERIOD_NANOS_MIN;
    long ended = nanos();
    return new Round(inputs, ended, ended - began);
  }
}
