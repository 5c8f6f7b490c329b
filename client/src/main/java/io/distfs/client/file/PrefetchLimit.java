package io.distfs.client.file;

import java.util.concurrent.TimeUnit;

/**
 * How many spans a client may prefetch: a multiple of bandwidth × delay. The delay is that of the
 * fastest fetch, since the others include the queue that prefetching itself builds. Pure; confined
 * to its user's lock.
 */
final class PrefetchLimit {
  /** A lone reader has a quarter to a half of the limit in flight, and must be able to raise it. */
  private static final int GAIN = 6;

  /** After such a pause the reader, the servers or the route may be others. */
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final int spansMin;
  private final int spansMax;
  private int spans;
  private long delayNanos = Long.MAX_VALUE;
  private long fetchedNanos;
  private long roundBeganNanos;
  private long roundBytes;

  PrefetchLimit(int spansMin, int spansMax) {
    this.spansMin = spansMin;
    this.spansMax = spansMax;
    this.spans = spansMin;
  }

  int spans() {
    return spans;
  }

  /** Counts a fetch. The limit changes after each round, in which twice as much has arrived. */
  void fetched(long bytes, long beganNanos, long nowNanos) {
    if (delayNanos == Long.MAX_VALUE || beganNanos - fetchedNanos > IDLE_NANOS) {
      delayNanos = Long.MAX_VALUE;
      beginRound(spansMin, beganNanos);
    }
    fetchedNanos = nowNanos;
    delayNanos = Math.min(delayNanos, nowNanos - beganNanos);
    roundBytes += bytes;
    long roundSpans = roundBytes / CachedBlocks.SPAN_BYTES;
    if (roundSpans >= 2L * spans) {
      long wanted = GAIN * roundSpans * delayNanos / Math.max(1, nowNanos - roundBeganNanos);
      beginRound(Math.clamp(wanted, spansMin, spansMax), nowNanos);
    }
  }

  private void beginRound(int limit, long nowNanos) {
    spans = limit;
    roundBeganNanos = nowNanos;
    roundBytes = 0;
  }
}
