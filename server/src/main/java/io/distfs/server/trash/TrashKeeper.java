package io.distfs.server.trash;

import io.distfs.rules.plan.LinkRecount;
import io.distfs.rules.plan.TrashBatch;
import io.distfs.rules.plan.TrashIntake;
import io.distfs.rules.plan.TrashSurvey;
import io.distfs.rules.plan.TrashSweep;
import io.distfs.rules.query.Space;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.TrashState;
import io.distfs.server.task.Blocked;
import io.distfs.server.task.RetrySet;
import io.distfs.server.task.Step;
import io.distfs.server.task.Task;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.TrashChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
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
public final class TrashKeeper implements Task {
  private static final Logger LOG = LoggerFactory.getLogger(TrashKeeper.class);

  private static final long RETRY_SECONDS = 5;

  /** A sweep that is repeated for a blocked item rests so many times as long as it has read. */
  private static final int REST_FACTOR = 20;

  private static final String LEASED =
      "an unresponsive mount has a write lease on it; resume that mount, or see 'distfs mounts' and evict it";

  private final Parts parts;
  private final TrashIntake intake;
  private final LinkRecount recount;
  private final EarlyPurge early;

  // One for each kind of pass, since the end of a pass shows what is no longer blocked.
  private final RetrySet<InodeId> moves;
  private final RetrySet<InodeId> recounts;
  private final RetrySet<InodeId> purges;

  /** The log index at which a whole pass found nothing to move. */
  private long idleIndex = -1;

  private boolean moving;

  /** Whether the last plan has left out something that is blocked. */
  private boolean wasBlocked;

  private @Nullable TrashSweep sweep;
  private @Nullable TrashSurvey survey;
  private long purgedSequence = TrashSweep.NOTHING_EARLY;
  private boolean sweepFailed;
  private long sweepEndedSeconds;
  private long sweepReadNanos;
  private volatile boolean hasTrash;
  private volatile String obstacle = "";

  /**
   * What the keeper works with.
   *
   * @param log commits a command after recalling the leases that it affects, or throws an
   *     FsException within a bounded time
   * @param isBlocked whether an unresponsive mount has a write lease on one of these inodes
   * @param space the cluster's; a total of 0 unless all servers and disks are accounted for
   * @param collecting whether the space of removed files is still being freed
   * @param clockSeconds Unix time
   */
  public record Parts(
      Supplier<MetaStore.Snapshot> state,
      Function<Mutation, Outcome> log,
      Predicate<List<InodeId>> isBlocked,
      Supplier<Space> space,
      BooleanSupplier collecting,
      LongSupplier clockSeconds,
      LongSupplier nanoClock) {}

  /** A keeper over these parts. */
  public TrashKeeper(Parts parts) {
    this.parts = parts;
    this.moves = new RetrySet<>("inode", parts.nanoClock());
    this.recounts = new RetrySet<>("inode", parts.nanoClock());
    this.purges = new RetrySet<>("inode", parts.nanoClock());
    this.intake = new TrashIntake(inodes -> isBlocked(moves, inodes));
    this.recount = new LinkRecount(inodes -> isBlocked(recounts, inodes));
    this.early = new EarlyPurge(parts.space(), parts.clockSeconds());
  }

  /**
   * A write lacks so many bytes. Returns whether it should wait and ask again, because the trash
   * may give way. Does not block.
   */
  public boolean makeRoom(long missingBytes) {
    return hasTrash && early.makeRoom(missingBytes);
  }

  /** Plans and commits at most one batch of each kind. */
  @Override
  public Step step() {
    TrashState trash = read(TrashState::read).orElse(null);
    hasTrash = trash != null && (trash.root() != 0 || trash.pending() > 0);
    if (trash == null) {
      return Step.IDLE;
    }
    boolean moved = (trash.pending() > 0 || moving) && move();
    if (!moved) {
      moves.endPass();
    }
    if (intake.isSearchingLinks()) {
      read(intake::nextLinks)
          .ifPresent(batch -> commit(moves, batch)); // the next day's search finds them again
    }
    read(recount::next)
        .ifPresent(batch -> commit(recounts, batch)); // the next pass finds them again
    if (!recount.isInPass()) {
      recounts.endPass();
    }
    return Step.of(purge(trash) || moved || intake.isSearchingLinks() || recount.isInPass());
  }

  @Override
  public @Nullable Blocked blocked() {
    return Blocked.merge(moves.oldest(), Blocked.merge(recounts.oldest(), purges.oldest()));
  }

  @Override
  public void reset() {
    moves.clear();
    recounts.clear();
    purges.clear();
    obstacle = "";
  }

  private <T> Optional<T> read(Function<MetaReader, @Nullable T> reading) {
    try (MetaStore.Snapshot snapshot = parts.state().get()) {
      return Optional.ofNullable(reading.apply(snapshot));
    }
  }

  private boolean isBlocked(RetrySet<InodeId> retries, List<InodeId> inodes) {
    boolean isLeased = parts.isBlocked().test(inodes);
    if (isLeased) {
      inodes.stream()
          .filter(inode -> parts.isBlocked().test(List.of(inode)))
          .forEach(inode -> retries.note(inode, LEASED));
    }
    boolean isBlocked = isLeased || inodes.stream().anyMatch(retries::skips);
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
    if (batch != null && commit(moves, batch)) { // the next pass finds it again if this fails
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
    long began = parts.nanoClock().getAsLong();
    TrashChange.Purge batch = read(pass::next).orElseThrow();
    sweepReadNanos += parts.nanoClock().getAsLong() - began;
    sweepFailed |= wasBlocked;
    sweepFailed |= !batch.items().isEmpty() && !commit(purges, batch);
    if (pass.isDone()) {
      purges.endPass();
    }
    if (pass.isDone() && pass.request().open() && !sweepFailed) {
      sweepFailed = !commitAlone(new TrashChange.Emptied(pass.request().number()));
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
    boolean isRested = Math.abs(now - sweepEndedSeconds) >= retrySeconds(trash);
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
        read(state ->
                new TrashSweep(state, now, purgedSequence, inodes -> isBlocked(purges, inodes)))
            .orElseThrow();
    if (survey != null) {
      pass.feed(survey);
    }
    sweep = pass;
    sweepFailed = false;
    sweepReadNanos = 0;
    return pass;
  }

  private long retrySeconds(TrashState trash) {
    boolean isRepetition = sweep != null && sweep.request().number() == trash.request().number();
    return RETRY_SECONDS
        + (isRepetition ? TimeUnit.NANOSECONDS.toSeconds(REST_FACTOR * sweepReadNanos) : 0);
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

  /** Returns whether all of it is committed. A failure holds up no other kind of work. */
  private boolean commit(RetrySet<InodeId> retries, TrashChange change) {
    TrashBatch batch = new TrashBatch(change);
    List<TrashBatch.Item> all = batch.items();
    try {
      return retries.commit(
          all,
          TrashBatch.Item::inode,
          items -> {
            if (items.size() == all.size()) {
              send(change);
            } else {
              read(state -> batch.part(state, items)).ifPresent(this::send);
            }
          });
    } catch (FsException _) {
      return false; // the obstacle has the cause
    }
  }

  private boolean commitAlone(TrashChange change) {
    try {
      send(change);
      return true;
    } catch (FsException _) {
      return false; // the obstacle has the cause
    }
  }

  private void send(TrashChange change) {
    try {
      Errno result = parts.log().apply(new Mutation.Trash(change)).errno();
      if (result != Errno.OK) {
        throw new FsException(result, "refused with " + result);
      }
      obstacle = "";
    } catch (FsException e) {
      if (!e.detail().equals(obstacle)) {
        LOG.warn("work on the trash is delayed: {}", e.detail());
      }
      obstacle = e.detail();
      throw e;
    }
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
