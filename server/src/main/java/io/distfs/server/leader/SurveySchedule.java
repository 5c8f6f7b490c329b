package io.distfs.server.leader;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a task looks for work: only after something has happened that may give work, so
 * never on an idle cluster, and for a fiftieth of the time at most. Failed surveys are retried with
 * exponential backoff. Confined to one thread.
 */
public final class SurveySchedule {
  private static final long REST_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);
  private static final int REST_FACTOR = 50;

  /** Rests are this much shorter while space is low. */
  private static final int HASTE = 10;

  private final long retryNanosMin;
  private final long retryNanosMax;
  private long retryNanos;
  private @Nullable Situation surveyed;
  private long endedNanos;
  private long restNanos;
  private OptionalLong repeatNanos = OptionalLong.empty();

  /**
   * All that a survey's findings depend on.
   *
   * @param changes grows whenever extents are overwritten or compacted
   * @param servers how many can take new blocks
   */
  public record Situation(long term, long changes, boolean low, int servers) {}

  /** A schedule whose backoff doubles between these bounds. */
  public SurveySchedule(Duration retryMin, Duration retryMax) {
    retryNanosMin = retryMin.toNanos();
    retryNanosMax = retryMax.toNanos();
    retryNanos = retryNanosMin;
  }

  /** Whether a survey should begin. */
  public boolean isDue(Situation now, long nowNanos) {
    if (surveyed == null) {
      return true;
    }
    long rested = nowNanos - endedNanos;
    return rested >= (now.low() ? restNanos / HASTE : restNanos)
        && (!now.equals(surveyed) || rested >= repeatNanos.orElse(Long.MAX_VALUE));
  }

  /**
   * A survey has ended without a failure, which resets the backoff.
   *
   * @param repeatAfterNanos when to look again even if nothing changes, for work that was put off
   */
  public void ended(
      Situation atStart, long nowNanos, long scanNanos, OptionalLong repeatAfterNanos) {
    rest(atStart, nowNanos, scanNanos, repeatAfterNanos);
    retryNanos = retryNanosMin;
  }

  /** As {@link #ended}, but the survey is repeated after the backoff at the latest. */
  public void failed(
      Situation atStart, long nowNanos, long scanNanos, OptionalLong repeatAfterNanos) {
    long repeat = Math.min(retryNanos, repeatAfterNanos.orElse(Long.MAX_VALUE));
    rest(atStart, nowNanos, scanNanos, OptionalLong.of(repeat));
    retryNanos = Math.min(retryNanosMax, 2 * retryNanos);
  }

  private void rest(
      Situation atStart, long nowNanos, long scanNanos, OptionalLong repeatAfterNanos) {
    surveyed = atStart;
    endedNanos = nowNanos;
    restNanos = Math.max(REST_NANOS_MIN, REST_FACTOR * scanNanos);
    repeatNanos = repeatAfterNanos;
  }
}
