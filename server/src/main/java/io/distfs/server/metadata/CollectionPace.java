package io.distfs.server.metadata;

import io.distfs.shared.message.Mutation;

/**
 * Has the freeing of orphans give way to bursts: it takes the thread that applies the log about as
 * long as making them did, and a mount stands still when its changes get old. One collection a
 * round goes on, which is gigabytes of a large file. Thread-safe.
 */
public final class CollectionPace {
  /** More than a program changes between two of its syncs, and fewer than fill a piece. */
  private static final int BURST_PARTS_MIN = 32;

  /** The pieces of a burst are half as far apart, at most. */
  private static final long BURST_NANOS = 1_000_000_000L;

  /** Then all is freed in spite of it: a long load has to pay for what it removes. */
  private static final long GIVING_WAY_NANOS_MAX = 10_000_000_000L;

  private volatile long burstUntilNanos;
  private volatile long doneNanos;

  public CollectionPace(long nowNanos) {
    this.burstUntilNanos = nowNanos;
    this.doneNanos = nowNanos;
  }

  /** A client has sent this. */
  public void heard(Mutation mutation, long nowNanos) {
    if (mutation instanceof Mutation.Together piece && piece.parts().size() >= BURST_PARTS_MIN) {
      burstUntilNanos = nowNanos + BURST_NANOS;
    }
  }

  /** Nothing is left that could be freed. */
  void done(long nowNanos) {
    doneNanos = nowNanos;
  }

  /** Whether the next collection is to wait for the next round. */
  boolean givesWay(long nowNanos) {
    return nowNanos - burstUntilNanos < 0 && nowNanos - doneNanos < GIVING_WAY_NANOS_MAX;
  }
}
