package io.distfs.shared.maintenance;

/** Estimates when work ends from how fast its remainder has shrunk. Not thread-safe. */
public final class TimeToGo {
  private static final double NANOS_PER_SECOND = 1e9;

  private long beganNanos;
  private long bytesDone;
  private long lastBytesLeft;

  /** Takes a sample and returns the seconds to go, or -1 before any progress was seen. */
  public long seconds(long bytesLeft, long nowNanos) {
    if (lastBytesLeft == 0) {
      beganNanos = nowNanos;
      bytesDone = 0;
    }
    bytesDone += Math.max(0, lastBytesLeft - bytesLeft);
    lastBytesLeft = bytesLeft;
    return bytesDone == 0 || bytesLeft == 0
        ? -1
        : (long) Math.ceil((nowNanos - beganNanos) / NANOS_PER_SECOND * bytesLeft / bytesDone);
  }
}
