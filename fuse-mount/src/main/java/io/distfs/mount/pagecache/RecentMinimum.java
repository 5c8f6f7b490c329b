package io.distfs.mount.pagecache;

/**
 * The least of the values in a sliding window. A value counts for at least one window, and for less
 * than two. Confined to its owner's lock.
 */
final class RecentMinimum {
  private final long windowNanos;
  private long begunNanos;
  private long current = Long.MAX_VALUE;
  private long previous = Long.MAX_VALUE;

  RecentMinimum(long windowNanos) {
    this.windowNanos = windowNanos;
  }

  void add(long value, long nowNanos) {
    if (get(nowNanos) == Long.MAX_VALUE) {
      begunNanos = nowNanos;
    }
    current = Math.min(current, value);
  }

  /** {@link Long#MAX_VALUE} if there is none. */
  long get(long nowNanos) {
    long windows = (nowNanos - begunNanos) / windowNanos;
    if (windows > 0) {
      previous = windows == 1 ? current : Long.MAX_VALUE;
      current = Long.MAX_VALUE;
      begunNanos += windows * windowNanos;
    }
    return Math.min(current, previous);
  }
}
