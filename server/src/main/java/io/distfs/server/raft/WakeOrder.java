package io.distfs.server.raft;

import java.util.function.IntSupplier;

/**
 * Tells which followers hear of a new entry at once: as many as make a majority with the leader.
 * The others hear of it a moment later, and of those that came meanwhile with it: an entry costs a
 * message, a force of the disk and a reply, whatever it holds.
 *
 * <p>Which of them are first is chance, so it may be a slow one. Where two commits in a row have
 * waited for the last ones, all hear at once for a while.
 *
 * <p>Pure. Confined to the thread that wakes, but for {@link #lateOnesAreDue}.
 */
final class WakeOrder {
  /**
   * Who is woken within this time is woken for the same entry: the next one is proposed when a
   * majority has forced this one.
   */
  static final long SAME_ENTRY_NANOS = 50_000;

  /** For how long all hear at once. */
  static final long HURRY_NANOS = 1_000_000_000;

  private final IntSupplier needed;
  private int woken;
  private long lastNanos;
  private volatile boolean hasWaited;
  private volatile boolean hurried;
  private volatile long hurryBeganNanos;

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
    if (hurried && nowNanos - hurryBeganNanos > HURRY_NANOS) {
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
    if (isWaiting && hasWaited) {
      hurryBeganNanos = nowNanos;
      hurried = true;
    }
    hasWaited = isWaiting;
  }
}
