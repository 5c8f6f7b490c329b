package io.distfs.client.meta;

/**
 * When a report of orphans is due. One takes all that is dirty along and gives the servers more to
 * do, so it waits for a pause in the changes, but only if nobody can miss the space: if all it
 * would free is little, and was removed ahead by this client. Confined to the lock of its reporter.
 */
final class ReportPace {
  private static final long COALESCE_NANOS = 100_000_000L;
  private static final long PUT_OFF_NANOS_MAX = 10_000_000_000L;

  /** A pause in the changes; and so far the outcomes of own ones are behind a sign of life. */
  private static final long MOMENT_NANOS = 300_000_000L;

  /** Half of what is free at least wherever changes go ahead. */
  private static final long PUT_OFF_BYTES_MAX = 256L << 20;

  private long dirtyNanos;
  private boolean isPressing;

  /** Orphans by their numbers: the newest own one, and the newest that is not to be put off. */
  private long own;

  private long pressing;
  private long ownBytes;
  private long heard;
  private long heardNanos;

  ReportPace(long nowNanos) {
    this.dirtyNanos = nowNanos - MOMENT_NANOS;
  }

  /** Something is dirty now. */
  void dirty(long nowNanos) {
    dirtyNanos = nowNanos;
  }

  /** The next report is not to be put off. */
  void press() {
    isPressing = true;
  }

  /**
   * Whether a position will do in place of a commit. A client that alone removes files commits:
   * that frees them a keep-alive sooner.
   */
  boolean allowsPosition(long reported) {
    return !isPressing && (own <= reported || pressing > reported);
  }

  /** A report begins. */
  void begin() {
    isPressing = false;
  }

  /** A change that went ahead has made the orphan of this number. */
  void removedAhead(long number, long bytes) {
    ownBytes += Math.min(bytes, PUT_OFF_BYTES_MAX);
    if (ownBytes >= PUT_OFF_BYTES_MAX) {
      ownBytes = 0;
      press();
    }
    if (number > own + 1) {
      pressing = number - 1; // those between are somebody else's
    }
    own = Math.max(own, number);
  }

  /** The servers speak of orphans up to this number. */
  void heard(long number, long nowNanos) {
    if (number > heard) {
      heard = number;
      heardNanos = nowNanos;
    }
  }

  /**
   * Whether a report is to begin.
   *
   * @param reported the number up to which the last one spoke
   */
  boolean isDue(long wantedSinceNanos, long reported, long nowNanos) {
    boolean hasOthers =
        pressing > reported
            || (heard > Math.max(own, reported) && nowNanos - heardNanos >= MOMENT_NANOS);
    boolean isPutOff = !isPressing && !hasOthers && nowNanos - dirtyNanos < MOMENT_NANOS;
    return nowNanos - wantedSinceNanos >= (isPutOff ? PUT_OFF_NANOS_MAX : COALESCE_NANOS);
  }
}
