package io.distfs.server.trash;

import io.distfs.server.namespace.MetaStore;
import io.distfs.server.namespace.Space;
import io.distfs.server.namespace.StateFacts;
import io.distfs.server.namespace.TrashIntake;
import io.distfs.server.namespace.TrashState;
import io.distfs.server.namespace.TrashSweep;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.TrashChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves removed files into the trash and purges it, while this server leads. All remaining work
 * shows in the state, so any leader continues it. One command is in flight at a time. Confined to
 * one thread, but for {@link #activities}.
 */
public final class TrashKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(TrashKeeper.class);

  /** With less than this part of the space free, the oldest day is purged early. */
  private static final int LOW_SPACE_PART = 20;

  /**
   * After a purge has been collected, the time for its blocks to be deleted and the space reported.
   */
  private static final long SETTLE_SECONDS = 15;

  /** Other removals may keep the collection busy for ever. */
  private static final long SETTLE_SECONDS_MAX = 120;

  private static final long RETRY_SECONDS = 5;

  private final Parts parts;
  private final TrashIntake intake = new TrashIntake();

  /** The log index at which a whole pass found nothing to move. */
  private long idleIndex = -1;

  private boolean moving;
  private @Nullable TrashSweep sweep;
  private boolean sweepFailed;
  private long sweepEndedSeconds;
  private long collectedSeconds;
  private volatile String obstacle = "";

  /**
   * What the keeper works with.
   *
   * @param log commits a command after recalling the leases that it affects; fails within a bounded
   *     time
   * @param space the cluster's; a total of 0 while it is not known
   * @param collecting whether the space of removed files is still being freed
   * @param clockSeconds Unix time
   */
  public record Parts(
      Supplier<MetaStore.Snapshot> state,
      Function<Mutation, CompletableFuture<Outcome>> log,
      Supplier<Space> space,
      BooleanSupplier collecting,
      LongSupplier clockSeconds) {}

  /** A keeper over these parts. */
  public TrashKeeper(Parts parts) {
    this.parts = parts;
  }

  /** Commits at most one move and one purge. Returns whether there is more to do at once. */
  public boolean step() {
    TrashState trash = state();
    if (trash == null) {
      return false;
    }
    boolean moved = (trash.pending() > 0 || moving) && move();
    return purge(trash) || moved;
  }

  private @Nullable TrashState state() {
    try (MetaStore.Snapshot snapshot = parts.state().get()) {
      return TrashState.read(snapshot);
    }
  }

  private boolean move() {
    TrashChange.Move batch;
    try (MetaStore.Snapshot snapshot = parts.state().get()) {
      long index = new StateFacts(snapshot).appliedIndex();
      batch = index == idleIndex ? null : intake.next(snapshot);
      idleIndex = batch == null && !moving ? index : -1;
    }
    moving = batch != null;
    if (batch != null) {
      commit(batch); // the next pass finds it again if this fails
    }
    return moving;
  }

  private boolean purge(TrashState trash) {
    TrashSweep pass = sweep == null || sweep.isDone() ? begin(trash) : sweep;
    if (pass == null) {
      return false;
    }
    TrashChange.Purge batch;
    try (MetaStore.Snapshot snapshot = parts.state().get()) {
      batch = pass.next(snapshot);
    }
    sweepFailed |= !batch.items().isEmpty() && !commit(batch);
    if (pass.isDone() && pass.request().open() && !sweepFailed) {
      sweepFailed = !commit(new TrashChange.Emptied(pass.request().number()));
    }
    sweepEndedSeconds = parts.clockSeconds().getAsLong();
    return !pass.isDone();
  }

  /** Starts a pass if one is due: daily, on request, after a failure, and while space is low. */
  private @Nullable TrashSweep begin(TrashState trash) {
    long now = parts.clockSeconds().getAsLong();
    TrashSweep last = sweep;
    long early = TrashSweep.NO_DAY;
    if (last != null) {
      long rested = Math.abs(now - sweepEndedSeconds); // the clock may have been set back
      if (isShortOfSpace(now, rested)) {
        early = last.oldestDay();
      } else if (sweepFailed
          ? rested < RETRY_SECONDS
          : !trash.request().open() && !last.isOutdated(now)) {
        return null;
      }
    }
    if (early != TrashSweep.NO_DAY) {
      LOG.warn(
          "less than 5 % of the space is free: purging the trash of {} early",
          Timestamp.dateOf(early));
    }
    try (MetaStore.Snapshot snapshot = parts.state().get()) {
      sweep = new TrashSweep(snapshot, now, early);
    }
    sweepFailed = false;
    return sweep;
  }

  /**
   * Only once the last purge has had its effect, or every day would go before the first one shows.
   */
  private boolean isShortOfSpace(long now, long rested) {
    if (parts.collecting().getAsBoolean()) {
      collectedSeconds = now;
    }
    Space space = parts.space().get();
    boolean settled =
        Math.min(rested, Math.abs(now - collectedSeconds)) >= SETTLE_SECONDS
            || rested >= SETTLE_SECONDS_MAX;
    return settled && space.spareBytes() < space.usableBytes() / LOW_SPACE_PART;
  }

  private boolean commit(TrashChange change) {
    String failure;
    try {
      Errno result = parts.log().apply(new Mutation.Trash(change)).join().errno();
      failure = result == Errno.OK ? "" : "refused with " + result;
    } catch (CompletionException e) {
      failure = Reasons.of(Objects.requireNonNullElse(e.getCause(), e));
    }
    if (!failure.isEmpty() && !failure.equals(obstacle)) {
      LOG.warn("work on the trash is delayed: {}", failure);
    }
    obstacle = failure;
    return failure.isEmpty();
  }

  /** The backlog, for {@code distfs status}. */
  public List<Activity> activities() {
    TrashState trash = state();
    String cause = obstacle;
    String delay = cause.isEmpty() ? "" : "; delayed: " + cause;
    List<Activity> all = new ArrayList<>();
    if (trash != null && trash.pending() > 0) {
      all.add(
          new Activity(
              "trash",
              "removed files that are still open or being moved: " + trash.pending() + delay,
              0,
              -1,
              false));
    }
    if (trash != null && trash.request().open()) {
      all.add(new Activity(TrashChange.Empty.ACTIVITY, "purging the trash" + delay, 0, -1, false));
    }
    return all;
  }
}
