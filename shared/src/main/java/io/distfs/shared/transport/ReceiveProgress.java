package io.distfs.shared.transport;

import java.util.concurrent.TimeUnit;

/**
 * Decides when a partly received frame is reported as progress. Transfers that end quickly cause no
 * report. Confined to the event loop of its channel.
 */
final class ReceiveProgress {
  private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** A frame that begins after this much silence starts a new transfer. */
  private static final long GAP_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Small frames need no reports, even if they arrive in parts. */
  private static final int BYTES_MIN = 4 << 10;

  private long lastRequestId = -1;
  private long readNanos;
  private long reportedNanos;

  /** Pipeline event: more bytes of the frame with this request ID have arrived. */
  record Event(long requestId) {}

  /** Counts a read that left a frame incomplete at this size; true if an {@link Event} is due. */
  boolean isDueAfter(long requestId, int frameBytes, long nowNanos) {
    if (requestId != lastRequestId && (lastRequestId < 0 || nowNanos - readNanos > GAP_NANOS)) {
      reportedNanos = nowNanos;
    }
    lastRequestId = requestId;
    readNanos = nowNanos;

    if (nowNanos - reportedNanos < INTERVAL_NANOS || frameBytes < BYTES_MIN) {
      return false;
    }
    reportedNanos = nowNanos;

    return true;
  }
}
