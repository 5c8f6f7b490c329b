package io.distfs.server.repair;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.disk.DiskArray;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.replication.Reclaimer;
import io.distfs.server.replication.Sweeper;
import io.distfs.shared.fs.BlockInfo;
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

  /** The least rest after a pass, in multiples of its duration. */
  private static final int REST = 50;

  private final Parts parts;

  /**
   * Unlisted at the last pass. Those that were merely queued for deletion are gone once the queue
   * is done.
   */
  private final List<BlockId> unlisted = new ArrayList<>();

  private @Nullable Pass last;
  private long periodNanos = PERIOD_NANOS_MIN;
  private volatile long uncommittedBlock;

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

  /** What a pass depends on. */
  private record Inputs(
      long appliedIndex, long blocks, long epoch, long disks, boolean caughtUp, long moveGrant) {}

  private record Pass(
      Inputs inputs, long newestReclaim, boolean isUnsettled, long endedNanos, long tookNanos) {}

  /** An audit over these parts. */
  public StoreAudit(Parts parts) {
    this.parts = parts;
  }

  /**
   * The ID of a stored block that had no row at the last pass and may still get one; 0 if there was
   * none.
   */
  public long uncommittedBlock() {
    return uncommittedBlock;
  }

  /** Makes a pass if one is due; called about once a second. */
  public void run() {
    Inputs now =
        new Inputs(
            parts.state().appliedIndex(),
            parts.store().usage().blocks(),
            parts.state().clusterMap().epoch(),
            parts.store().generation(),
            parts.caughtUp().getAsBoolean(),
            moveGrant());
    if (last == null || (unlisted.isEmpty() && isDue(last, now))) {
      last = pass(now);
    }
    if (parts.reclaimer().doneUpTo() >= last.newestReclaim()) {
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

  private boolean isDue(Pass before, Inputs now) {
    long rested = parts.nanoClock().getAsLong() - before.endedNanos();
    if (rested < Math.max(PERIOD_NANOS_MIN, REST * before.tookNanos())) {
      return false;
    }
    boolean draining = parts.state().serverStates().of(parts.self()).isDeparting();
    return now.epoch() != before.inputs().epoch()
        || now.disks() != before.inputs().disks()
        || now.moveGrant() != before.inputs().moveGrant()
        || now.caughtUp() != before.inputs().caughtUp()
        || (before.isUnsettled() && rested >= periodNanos)
        || (!now.equals(before.inputs()) && (draining || rested >= PERIOD_NANOS_MAX));
  }

  private Pass pass(Inputs inputs) {
    long began = parts.nanoClock().getAsLong();
    parts.sweeper().sweep();
    try (MetaStore.Snapshot snapshot = parts.state().snapshot()) {
      StateFacts facts = new StateFacts(snapshot);
      if (inputs.caughtUp() && Level.of(snapshot) >= Level.SELF_HEALING) {
        findUnlisted(facts);
      }
      // An adopted disk has more strays than one pass takes: that is no reason to back off.
      boolean isCutShort = unlisted.size() == ReplicaReports.BLOCKS_MAX;
      // An uncommitted block turns into garbage when its grant ends, which nothing announces.
      boolean isUnsettled = !unlisted.isEmpty() || uncommittedBlock != 0;
      periodNanos =
          !isUnsettled || isCutShort
              ? PERIOD_NANOS_MIN
              : Math.min(PERIOD_NANOS_MAX, 2 * periodNanos);
      long ended = parts.nanoClock().getAsLong();
      return new Pass(inputs, facts.newestReclaim(parts.self()), isUnsettled, ended, ended - began);
    }
  }

  private void findUnlisted(StateFacts facts) {
    uncommittedBlock = 0;
    parts
        .store()
        .forEach(
            block -> {
              BlockInfo row = facts.block(block);
              if (row == null) {
                uncommittedBlock = block.value();
              } else if (!row.servers().contains(parts.self())
                  && unlisted.size() < ReplicaReports.BLOCKS_MAX) {
                unlisted.add(block);
              }
            });
  }
}
