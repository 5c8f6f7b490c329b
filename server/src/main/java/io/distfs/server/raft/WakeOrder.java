package io.distfs.server.raft;

import java.util.function.IntSupplier;

/**
 * Tells which followers hear of a new entry at once: as many as make a majority with the leader.
 * The others hear of it a moment later, and of those that came meanwhile with it: an entry costs a
 * message, a force of the disk and a reply, whatever it holds.
 *
 * <p>Which of them are first is chance, so it may be a slow one. Where two commits in a row have
 * waited for the last ones, all hear at once for a while. That time doubles with each further one:
 * a pause of the leader also makes commits wait, but it passes.
 *
 * <p>Pure. Confined to the thread that wakes, but for {@link #lateOnesAreDue}.
 */
final class WakeOrder {
  /**
   * Who is woken within this time is woken for the same entry: the next one is proposed when a
   * majority has forced this one.
   */
  static final long SAME_ENTRY_NANOS = 50_000;

  /** For how long all hear at once, at first. */
  private static final long HURRY_NANOS_MIN = 8_000_000;

  private static final long HURRY_NANOS_MAX = 1_000_000_000;

  private final IntSupplier needed;
  private int woken;
  private long lastNanos;

  /** The length of the hurry if the next commit waits; 0 if the last did not. */
  private volatile long nextHurryNanos;

  private volatile boolean hurried;
  private volatile long hurryEndNanos;

  /**
   * @param needed followers that make a majority with the leader
   */
  WakeOrder(IntSupplier needed) {
    this.needed = needed;
  }

  /** Whether the next follower is to hear at once. */
  boolean isNeeded(long nowNanos) {
    if (nowNanos - lastNanos > SAME_ENTRY_NANOS) {
      woken = 0;
    }
    if (hurried && nowNanos - hurryEndNanos > 0) {
      hurried = false;
    }
    return woken < needed.getAsInt() || hurried;
  }

  /** A follower has heard. */
  void woke(long nowNanos) {
    woken++;
    lastNanos = nowNanos;
  }

  /** A learner has been sent the entry, which brings the majority no closer. */
  void wokeLearner(long nowNanos) {
    lastNanos = nowNanos;
  }

  /** A commit has had its time without them. One that waits may be a hiccup. Another thread. */
  void lateOnesAreDue(boolean isWaiting, long nowNanos) {
    long hurryNanos = nextHurryNanos;
    if (isWaiting && hurryNanos > 0) {
      hurryEndNanos = nowNanos + hurryNanos;
      hurried = true;
    }
    nextHurryNanos = isWaiting ? Math.clamp(2 * hurryNanos, HURRY_NANOS_MIN, HURRY_NANOS_MAX) : 0;
  }
}
