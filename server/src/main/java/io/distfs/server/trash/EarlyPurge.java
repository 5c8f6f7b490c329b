package io.distfs.server.trash;

import io.distfs.rules.plan.TrashSurvey;
import io.distfs.rules.query.Space;
import io.distfs.shared.config.ByteSize;
import io.distfs.shared.health.Health;
import io.distfs.shared.maintenance.Activity;
import java.time.Instant;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the trash gives way for lack of space: for a write that would fail, or while less
 * than 5 % is free. {@link #makeRoom} and {@link #activities} are thread-safe; the rest is confined
 * to the keeper's thread.
 *
 * <pre>
 *   shortage --> survey --enough--> purge --> freeing --> (writes go on)
 *                   +-- too little to matter --> ENOSPC, and the trash stays
 * </pre>
 */
final class EarlyPurge {
  private static final Logger LOG = LoggerFactory.getLogger(EarlyPurge.class);

  /** Below this part of the space it is short, and a purge frees as much again. */
  private static final int LOW_SPACE_PART = 20;

  // A purge must free this part of the space, within these bounds, to be worth what it destroys.
  private static final int WORTHWHILE_PART = 50;
  private static final long WORTHWHILE_BYTES_MIN = 8L << 20;
  private static final long WORTHWHILE_BYTES_MAX = 1L << 30;

  /** A waiting write asks again sooner. */
  private static final long DEMAND_SECONDS = 3;

  /** How long space that is being freed anyway is waited for; other removals may never end. */
  private static final long SETTLE_SECONDS = 15;

  /** Below the deadline of a write, which is to get ENOSPC and not a timeout. */
  private static final long WAIT_SECONDS_MAX = 40;

  private static final long REST_SECONDS_MIN = 10;
  private static final int REST_PER_SURVEY_TIME = 20;
  private static final long SHOWN_SECONDS = 3_600;
  private static final int SHOWN_MAX = 8;
  private static final long NEVER = Long.MIN_VALUE / 2;

  private final Supplier<Space> space;
  private final LongSupplier clockSeconds;
  private final Deque<Notice> notices = new ConcurrentLinkedDeque<>();
  private volatile Demand demand = new Demand(0, 0, NEVER, NEVER);
  private volatile Futile futile = new Futile(0, NEVER, 0);
  private volatile long purgedSeconds = NEVER;
  private long lowSinceSeconds = NEVER;
  private long surveySeconds;
  private @Nullable Demand beforeSettling;

  /** Writes that wait for space, without a break since some time. */
  private record Demand(long number, long bytes, long sinceSeconds, long lastSeconds) {}

  /** A survey that found too little, and for how long it is believed. */
  private record Futile(long bytes, long seconds, long restSeconds) {}

  private record Notice(long seconds, String text) {}

  EarlyPurge(Supplier<Space> space, LongSupplier clockSeconds) {
    this.space = space;
    this.clockSeconds = clockSeconds;
  }

  /** See {@link TrashKeeper#makeRoom}. */
  boolean makeRoom(long missingBytes) {
    Space proven = space.get();
    if (isFreeing() || proven.totalBytes() == 0) {
      return isFreeing();
    }
    if (isFutile(missingBytes, proven)) {
      return false;
    }
    long now = clockSeconds.getAsLong();
    Demand last = demand;
    long since = isRecent(last.lastSeconds, DEMAND_SECONDS) ? last.sinceSeconds : now;
    demand = new Demand(last.number + 1, missingBytes, since, now);
    return isRecent(since, WAIT_SECONDS_MAX);
  }

  /** Whether the space of the last purge is still on its way. */
  boolean isFreeing() {
    return isRecent(purgedSeconds, WAIT_SECONDS_MAX);
  }

  /** The purge is under way or has just ended. */
  void purging() {
    purgedSeconds = clockSeconds.getAsLong();
  }

  /** Its space is free, and reported. */
  void freed() {
    purgedSeconds = NEVER;
    lowSinceSeconds = NEVER;
    beforeSettling = null;
    demand = new Demand(0, 0, NEVER, NEVER);
  }

  /** More has come into the trash. A long survey is not repeated for that. */
  void arrived() {
    if (futile.restSeconds == REST_SECONDS_MIN) {
      futile = new Futile(0, NEVER, 0);
    }
  }

  /**
   * A survey, if one is due now.
   *
   * @param isSettled whether no removal is on its way to the trash or to free space
   */
  @Nullable TrashSurvey survey(BooleanSupplier isSettled) {
    Space proven = space.get();
    long now = clockSeconds.getAsLong();
    if (!isLow(proven)) {
      lowSinceSeconds = NEVER;
    } else if (lowSinceSeconds == NEVER) {
      lowSinceSeconds = now;
    }
    boolean hasLasted = lowSinceSeconds != NEVER && !isRecent(lowSinceSeconds, SETTLE_SECONDS);
    boolean isDue =
        missingBytes() > 0
            ? isAskedAgain(
                !isRecent(demand.sinceSeconds, SETTLE_SECONDS) || isSettled.getAsBoolean())
            : hasLasted
                && (!isRecent(lowSinceSeconds, 2 * WAIT_SECONDS_MAX) || isSettled.getAsBoolean());
    if (!isDue || isFreeing() || proven.totalBytes() == 0 || isFutile(missingBytes(), proven)) {
      return null;
    }
    surveySeconds = now;
    long wanted = missingBytes() + proven.usableBytes() / LOW_SPACE_PART;
    return new TrashSurvey(Math.max(wanted, worthwhileBytes(proven)));
  }

  /** The write may have got the space that was being freed: only a request after that counts. */
  private boolean isAskedAgain(boolean isSettled) {
    Demand last = demand;
    Demand before = beforeSettling;
    if (!isSettled || before == null || before.sinceSeconds != last.sinceSeconds) {
      beforeSettling = isSettled ? last : null;
      return false;
    }
    return last.number > before.number;
  }

  /** Whether to purge what a finished survey has found. The shortage must still be there. */
  boolean decide(TrashSurvey survey) {
    Space proven = space.get();
    long missing = missingBytes();
    long now = clockSeconds.getAsLong();
    if (proven.totalBytes() == 0 || (missing == 0 && !isLow(proven))) {
      return false;
    }
    if (survey.bytes() < Math.max(missing, worthwhileBytes(proven))) {
      long rest = REST_PER_SURVEY_TIME * Math.max(0, now - surveySeconds - 1);
      futile = new Futile(survey.bytes(), now, Math.max(REST_SECONDS_MIN, rest));
      return false;
    }
    String text =
        "%s: only %s was free, so the trash was purged up to the removals of %s, which frees about %s"
            .formatted(
                Instant.ofEpochSecond(now),
                ByteSize.about(proven.spareBytes()),
                Instant.ofEpochSecond(survey.seconds()),
                ByteSize.about(survey.bytes()));
    LOG.warn("early purge at {}", text);
    notices.add(new Notice(now, text));
    if (notices.size() > SHOWN_MAX) {
      notices.removeFirst();
    }
    purging();
    return true;
  }

  /** The purges of the last hour. */
  List<Activity> activities() {
    return notices.stream()
        .filter(notice -> isRecent(notice.seconds, SHOWN_SECONDS))
        .map(notice -> new Activity(Health.TRASH_PURGED_EARLY, notice.text, 0, -1, false))
        .toList();
  }

  private long missingBytes() {
    Demand last = demand;
    return isRecent(last.lastSeconds, DEMAND_SECONDS) ? last.bytes : 0;
  }

  private boolean isFutile(long missingBytes, Space proven) {
    Futile last = futile;
    return isRecent(last.seconds, last.restSeconds)
        && last.bytes < Math.max(missingBytes, worthwhileBytes(proven));
  }

  private static boolean isLow(Space proven) {
    return proven.spareBytes() < proven.usableBytes() / LOW_SPACE_PART;
  }

  private static long worthwhileBytes(Space proven) {
    return Math.clamp(
        proven.usableBytes() / WORTHWHILE_PART, WORTHWHILE_BYTES_MIN, WORTHWHILE_BYTES_MAX);
  }

  /** The clock may have been set back. */
  private boolean isRecent(long seconds, long ageMax) {
    return Math.abs(clockSeconds.getAsLong() - seconds) < ageMax;
  }
}
