package io.distfs.server.trash;

import io.distfs.server.namespace.LinkRecount;
import io.distfs.server.namespace.MetaReader;
import io.distfs.server.namespace.MetaStore;
import io.distfs.server.namespace.Space;
import io.distfs.server.namespace.StateFacts;
import io.distfs.server.namespace.TrashIntake;
import io.distfs.server.namespace.TrashState;
import io.distfs.server.namespace.TrashSurvey;
import io.distfs.server.namespace.TrashSweep;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.TrashChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves removed files into the trash and purges it, while this server leads. All remaining work
 * shows in the state, so any leader continues it. One command is in flight at a time. Confined to
 * one thread, but for {@link #activities} and {@link #makeRoom}.
 */
public final class TrashKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(TrashKeeper.class);

  private static final long RETRY_SECONDS = 5;

  private final Parts parts;
  private final TrashIntake intake;
  private final LinkRecount recount;
  private final EarlyPurge early;

  /** The log index at which a whole pass found nothing to move. */
  private long idleIndex = -1;

  private boolean moving;

  /** Whether the last plan has left something out for an unresponsive mount. */
  private boolean wasBlocked;

  private @Nullable TrashSweep sweep;
  private @Nullable TrashSurvey survey;
  private long purgedSequence = TrashSweep.NOTHING_EARLY;
  private boolean sweepFailed;
  private long sweepEndedSeconds;
  private volatile boolean hasTrash;
  private volatile String obstacle = "";

  /**
   * What the keeper works with.
   *
   * @param log commits a command after recalling the leases that it affects; fails within a bounded
   *     time
   * @param isBlocked whether an unresponsive mount has a write lease on one of these inodes
   * @param space the cluster's; a total of 0 unless all servers and disks are accounted for
   * @param collecting whether the space of removed files is still being freed
   * @param clockSeconds Unix time
   */
  public record Parts(
      Supplier<MetaStore.Snapshot> state,
      Function<Mutation, CompletableFuture<Outcome>> log,
      Predicate<List<InodeId>> isBlocked,
      Supplier<Space> space,
      BooleanSupplier collecting,
      LongSupplier clockSeconds) {}

  /** A keeper over these parts. */
  public TrashKeeper(Parts parts) {
    this.parts = parts;
    this.intake = new TrashIntake(this::isBlocked);
    this.recount = new LinkRecount(parts.isBlocked());
    this.early = new EarlyPurge(parts.space(), parts.clockSeconds());
  }

  /**
   * A write lacks so many bytes. Returns whether it should wait and ask again, because the trash
   * may give way. Does not block.
   */
  public boolean makeRoom(long missingBytes) {
    return hasTrash && early.makeRoom(missingBytes);
  }

  /** Commits at most one command of each kind. Returns whether there is more to do at once. */
  public boolean step() {
    TrashState trash = read(TrashState::read).orElse(null);
    hasTrash = trash != null && (trash.root() != 0 || trash.pending() > 0);
    if (trash == null) {
      return false;
    }
    boolean moved = (trash.pending() > 0 || moving) && move();
    if (intake.isSearchingLinks()) {
      read(intake::nextLinks).ifPresent(this::commit); // the next day's search finds them again
    }
    read(recount::next).ifPresent(this::commit); // the next pass finds them again
    return purge(trash) || moved || intake.isSearchingLinks() || recount.isInPass();
  }

  private <T> Optional<T> read(Function<MetaReader, @Nullable T> reading) {
    try (MetaStore.Snapshot snapshot = parts.state().get()) {
      return Optional.ofNullable(reading.apply(snapshot));
    }
  }

  private boolean isBlocked(List<InodeId> inodes) {
    boolean isBlocked = parts.isBlocked().test(inodes);
    wasBlocked |= isBlocked;
    return isBlocked;
  }

  private boolean move() {
    TrashChange batch;
    try (MetaStore.Snapshot snapshot = parts.state().get()) {
      long index = new StateFacts(snapshot).appliedIndex();
      wasBlocked = false;
      batch = index == idleIndex ? null : intake.next(snapshot);
      idleIndex = batch == null && !moving && !wasBlocked ? index : -1;
    }
    moving = batch != null;
    if (batch != null && commit(batch)) { // the next pass finds it again if this fails
      early.arrived();
    }
    return moving;
  }

  private boolean purge(TrashState trash) {
    TrashSweep pass = sweep == null || sweep.isDone() ? begin(trash) : sweep;
    if (pass == null) {
      return false;
    }
    wasBlocked = false;
    TrashChange.Purge batch = read(pass::next).orElseThrow();
    sweepFailed |= wasBlocked;
    sweepFailed |= !batch.items().isEmpty() && !commit(batch);
    if (pass.isDone() && pass.request().open() && !sweepFailed) {
      sweepFailed = !commit(new TrashChange.Emptied(pass.request().number()));
    }
    sweepEndedSeconds = parts.clockSeconds().getAsLong();
    if (purgedSequence != TrashSweep.NOTHING_EARLY) {
      early.purging();
    }
    return !pass.isDone() || survey != null;
  }

  /** Starts a pass if one is due: daily, on request, after a failure, and for lack of space. */
  private @Nullable TrashSweep begin(TrashState trash) {
    long now = parts.clockSeconds().getAsLong();
    TrashSurvey finished = survey;
    survey = null;
    purgedSequence =
        finished != null && early.decide(finished) ? finished.sequence() : TrashSweep.NOTHING_EARLY;
    boolean isDaily = sweep == null || sweep.isOutdated(now);
    boolean isRested = Math.abs(now - sweepEndedSeconds) >= RETRY_SECONDS;
    boolean isAsked = trash.request().open() && hasArrived(trash, trash.request().sequence());
    if (trash.request().open() && trash.request().part() != null && !isAsked) {
      return null; // its removals are not dropped on the way, so they must have arrived
    }
    if (purgedSequence == TrashSweep.NOTHING_EARLY
        && !(sweepFailed ? isRested : isDaily || trash.request().open())) {
      if (early.isFreeing() && isSettled(trash)) {
        early.freed();
      }
      survey = trash.request().open() ? null : early.survey(() -> isSettled(trash));
      if (survey == null) {
        return null;
      }
    }
    if (isDaily) {
      intake.searchLinks();
    }
    TrashSweep pass =
        read(state -> new TrashSweep(state, now, purgedSequence, this::isBlocked)).orElseThrow();
    if (survey != null) {
      pass.feed(survey);
    }
    sweep = pass;
    sweepFailed = false;
    return pass;
  }

  /** Whether the orphans up to a number have come into the trash, but for those that are open. */
  private boolean hasArrived(TrashState trash, long sequence) {
    return trash.pending() == 0 || intake.passedUpTo() >= sequence;
  }

  private boolean isSettled(TrashState trash) {
    try (MetaStore.Snapshot snapshot = parts.state().get()) {
      StateFacts facts = new StateFacts(snapshot);
      return facts.orphansReportedByAll() == facts.orphanSequence()
          && hasArrived(trash, facts.orphanSequence())
          && !parts.collecting().getAsBoolean();
    }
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
    TrashState trash = read(TrashState::read).orElse(null);
    String cause = obstacle;
    String delay = cause.isEmpty() ? "" : "; delayed: " + cause;
    List<Activity> all = new ArrayList<>(early.activities());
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
