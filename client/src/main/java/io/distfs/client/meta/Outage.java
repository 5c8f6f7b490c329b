package io.distfs.client.meta;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.clock.ClientClock;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Whether the servers have been without a leader for so long that it is in vain to wait for one.
 * Thread-safe.
 *
 * <p>It lasts once an operation's deadline has passed since the first search that found none, or
 * between begin and end of a call. Time in which nobody searched does not count: this process stood
 * still, and may have been the only one.
 */
final class Outage {
  /** Searches go on several times a second, each for a second or two where servers hang. */
  private static final long UNSOUGHT_NANOS_MAX = 10_000_000_000L;

  /** Calls that ask in vain whether it is over take a tenth of the time at most. */
  private static final int REST = 9;

  private final ClientClock clock;
  private final long deadlineNanos;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private boolean missing;

  @GuardedBy("lock")
  private long sinceNanos;

  @GuardedBy("lock")
  private long soughtNanos;

  /** Since when there was a reason to wait: calls that began before say nothing. */
  @GuardedBy("lock")
  private long hopeNanos;

  @GuardedBy("lock")
  private boolean electing;

  @GuardedBy("lock")
  private long restUntilNanos;

  Outage(ClientClock clock, Duration deadline) {
    this.clock = clock;
    this.deadlineNanos = deadline.toNanos();
    this.hopeNanos = clock.nanos();
    this.restUntilNanos = hopeNanos;
  }

  /** The time by which this counts. */
  long nanos() {
    return clock.nanos();
  }

  /** A search has found a leader. */
  void found() {
    lock.lock();
    try {
      missing = false;
      electing = false;
      hopeNanos = clock.nanos();
    } finally {
      lock.unlock();
    }
  }

  /**
   * A search has found none.
   *
   * @param canElect whether enough servers answered to have a leader soon: from the first time on
   *     they get a whole deadline for it
   */
  void missed(boolean canElect) {
    long now = clock.nanos();
    lock.lock();
    try {
      boolean isBack = missing && canElect && !electing;
      if (isBack) {
        hopeNanos = now;
      }
      if (isBack || !missing || now - soughtNanos > UNSOUGHT_NANOS_MAX) {
        sinceNanos = now;
      }
      missing = true;
      electing = canElect;
      soughtNanos = now;
    } finally {
      lock.unlock();
    }
  }

  /** A call that began then has ended by its deadline: the next one is not to wait as long. */
  void waitedSince(long beginNanos) {
    lock.lock();
    try {
      if (missing && beginNanos - hopeNanos >= 0 && beginNanos - sinceNanos < 0) {
        sinceNanos = beginNanos;
      }
    } finally {
      lock.unlock();
    }
  }

  /** Whether to wait is in vain. */
  boolean lasts() {
    long now = clock.nanos();
    lock.lock();
    try {
      return missing
          && now - sinceNanos >= deadlineNanos
          && now - soughtNanos <= UNSOUGHT_NANOS_MAX;
    } finally {
      lock.unlock();
    }
  }

  /** Whether a call may ask the servers itself before it gives up. */
  boolean mayAsk() {
    long now = clock.nanos();
    lock.lock();
    try {
      return now - restUntilNanos >= 0;
    } finally {
      lock.unlock();
    }
  }

  /** A call that asked from then on has learned nothing new. */
  void askedInVainSince(long beginNanos) {
    long now = clock.nanos();
    lock.lock();
    try {
      restUntilNanos = now + REST * (now - beginNanos);
    } finally {
      lock.unlock();
    }
  }
}
