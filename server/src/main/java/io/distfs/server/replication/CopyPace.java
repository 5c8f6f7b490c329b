package io.distfs.server.replication;

import java.util.concurrent.TimeUnit;

/**
 * How long a server rests after it has made a copy, so that those who work with files hardly
 * notice. A slow disk makes slow copies and long rests. Pure.
 */
final class CopyPace {
  /** Somebody asked for data within this time: there is work that copies would disturb. */
  private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * A copy that hung for once must not keep all others waiting: one of 16 threads rests 2 s at
   * most.
   */
  private static final long COUNTED_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(133);

  private CopyPace() {}

  /**
   * The rest, in nanoseconds.
   *
   * @param tookNanos how long the copy took
   * @param sinceClientNanos since when no client has asked for blocks
   * @param urgent whether the block is near to being lost, or an administrator waits for it
   * @param share of its time that each thread may copy while clients are served
   */
  static long rest(long tookNanos, long sinceClientNanos, boolean urgent, double share) {
    if (urgent || sinceClientNanos > BUSY_NANOS) {
      return 0;
    }
    long counted = Math.min(COUNTED_NANOS_MAX, tookNanos);
    return (long) (counted / share) - counted;
  }
}
