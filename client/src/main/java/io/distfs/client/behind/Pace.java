package io.distfs.client.behind;

import io.distfs.client.clock.ClientClock;
import io.distfs.client.lease.WriteLeases;
import io.distfs.shared.fs.Extent;

/**
 * How old what is dirty may get. A burst runs at the speed of memory, a long load at that of the
 * servers; and who had to wait for what others left dirty finds little of it the next time.
 * Thread-safe.
 */
public final class Pace {
  /** Long enough for a block to fill; the other second is the servers'. */
  private static final long LEAVING_NANOS = 1_000_000_000L;

  /** The two seconds that a crash may cost, less the time between two looks at the buffers. */
  private static final long AGE_NANOS_MAX = 1_900_000_000L;

  /** A pause this long ends a burst. The gaps between the commands of a script are shorter. */
  static final long IDLE_NANOS = 50_000_000L;

  /**
   * With more sessions only a longer pause counts, so that all send 200 such batches a second at
   * most.
   */
  private static final long IDLE_NANOS_PER_SESSION = 5_000_000L;

  private static final long HURRY_NANOS = 10_000_000_000L;

  /** What a program has changed between two of its own syncs, as a rule. */
  private static final int OWN_CHANGES_MAX = 8;

  /** The syncs of one transaction follow each other sooner: the first has left them nothing. */
  private static final long TOGETHER_NANOS = 250_000_000L;

  /** In a hurry all ages are so many times shorter. */
  private static final int HURRY = 10;

  /**
   * Three blocks keep a chain of servers at work. Ages alone do not bound what waits: a stream
   * fills the whole buffer between two looks at them.
   */
  private static final long HURRIED_FILE_BYTES_MAX = 3L * Extent.BLOCK_BYTES_MAX;

  private final ClientClock clock;
  private volatile long hurriedUntilNanos;
  private volatile long changedNanos;

  Pace(ClientClock clock) {
    this.clock = clock;
    this.changedNanos = clock.nanos();
    this.hurriedUntilNanos = clock.nanos();
  }

  /** Somebody waits for much that is not their own. The hurry counts from the end of that. */
  public void hurryFor(Runnable wait) {
    hurry();
    try {
      wait.run();
    } finally {
      hurry();
    }
  }

  private void hurry() {
    hurriedUntilNanos = clock.nanos() + HURRY_NANOS;
  }

  /**
   * Somebody waits for all that is dirty. Who finds next to nothing is beside no burst any more.
   */
  void await(int changeCount, Runnable wait) {
    if (WriteLeases.isBurst(changeCount)) {
      hurryFor(wait);
      return;
    }
    long now = clock.nanos();
    long hurriedForNanos = now - (hurriedUntilNanos - HURRY_NANOS);
    if (changeCount <= OWN_CHANGES_MAX && hurriedForNanos > TOGETHER_NANOS) {
      hurriedUntilNanos = now;
    }
    wait.run();
  }

  /** Something was changed or written. */
  void changed() {
    changedNanos = clock.nanos();
  }

  /** Whether changes have paused, so that holding them back would not make a larger batch. */
  boolean isIdle(int sessions) {
    return clock.nanos() - changedNanos >= Math.max(IDLE_NANOS, sessions * IDLE_NANOS_PER_SESSION);
  }

  /** At this age changes are sent, and written bytes leave their buffer. */
  public long leavingNanos() {
    return now(LEAVING_NANOS);
  }

  /** While something is older, no call returns that changes anything. */
  public long ageNanosMax() {
    return now(AGE_NANOS_MAX);
  }

  /** While so much of a file is on its way, who writes more of it waits. */
  public long fileBytesMax() {
    return isHurried() ? HURRIED_FILE_BYTES_MAX : Long.MAX_VALUE;
  }

  private long now(long usualNanos) {
    return isHurried() ? usualNanos / HURRY : usualNanos;
  }

  private boolean isHurried() {
    return clock.nanos() - hurriedUntilNanos < 0;
  }
}
