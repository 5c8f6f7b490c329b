package io.distfs.client.meta;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells once that no server answers this client, and when that is over. Confined to the timer. */
final class OutageLog {
  private static final Logger LOG = LoggerFactory.getLogger(OutageLog.class);

  /** Three keep-alives have no answer; a new leader takes less. */
  static final long TOLD_AFTER_NANOS = 10_000_000_000L;

  private boolean told;
  private long longestNanos;

  /**
   * To be called again and again.
   *
   * @param silentNanos for how long a keep-alive has been awaited
   */
  void look(long silentNanos) {
    if (silentNanos > TOLD_AFTER_NANOS) {
      longestNanos = silentNanos;
      if (!told) {
        told = true;
        LOG.warn(
            "no server has responded for {} s; calls are blocked", silentNanos / 1_000_000_000);
      }
    } else if (told) {
      told = false;
      LOG.info("the servers respond again after {} s", longestNanos / 1_000_000_000);
    }
  }
}
