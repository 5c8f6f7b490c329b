package io.distfs.server.compaction;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to scan all extents: only after something has happened that may give work, so never
 * on an idle cluster, and for a fiftieth of the time at most. Confined to one thread.
 */
public final class SurveySchedule {
  private static final long REST_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);
  private static final int REST_FACTOR = 50;

  /** Rests are this much shorter while space is low. */
  private static final int HASTE = 10;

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
   * A survey has ended.
   *
   * @param repeatAfterNanos when to look again even if nothing changes, for work that was put off
   */
  public void ended(
      Situation atStart, long nowNanos, long scanNanos, OptionalLong repeatAfterNanos) {
    surveyed = atStart;
    endedNanos = nowNanos;
    restNanos = Math.max(REST_NANOS_MIN, REST_FACTOR * scanNanos);
    repeatNanos = repeatAfterNanos;
  }
}
