package io.distfs.client.uplink;

import io.distfs.shared.fs.Extent;
import java.util.concurrent.TimeUnit;

/**
 * How many acknowledged bytes may be undelivered: what the servers take in {@link #TARGET_NANOS}.
 * Like a TCP congestion window it starts small, grows with each delivery and restarts after idling.
 * Not thread-safe.
 */
final class UploadWindow {
  /** Bytes wait up to a second in their buffer; with this and a commit they stay under two. */
  static final long TARGET_NANOS = TimeUnit.MILLISECONDS.toNanos(750);

  /** Takes 1.7 s at 5 Mbit/s. */
  static final long INITIAL_BYTES = 1 << 20;

  /** Takes 2 s at 0.5 Mbit/s. Less would cut large files into inline data. */
  static final long BYTES_MIN = 128 << 10;

  /** Where servers are slow and the link is not, less than three blocks only loses throughput. */
  static final long SLOW_SERVER_BYTES_MIN = 3L * Extent.BLOCK_BYTES_MAX;

  /** Traffic shapers pass a short burst at full speed, so one sample is trusted only this far. */
  private static final int GROWTH_MAX = 8;

  /**
   * Lets a short job finish during an outage, when holding it back would deliver nothing sooner.
   */
  static final long OUTAGE_BYTES = 3L * Extent.BLOCK_BYTES_MAX;

  private long bytes = Long.MAX_VALUE;
  private boolean linkWasLimit;

  long bytes() {
    return bytes;
  }

  /** The window while the link is down. One that is known to be slow will be slow afterwards. */
  long outageBytes() {
    return linkWasLimit || bytes < INITIAL_BYTES ? bytes : Math.max(bytes, OUTAGE_BYTES);
  }

  /** Forgets what may no longer be true. Within one machine there is no link to probe. */
  void restart(boolean remote) {
    bytes = remote ? Math.min(bytes, INITIAL_BYTES) : Long.MAX_VALUE;
  }

  /**
   * Takes one measurement.
   *
   * @param linkLimited whether bytes queued for the network in that time
   */
  void sample(long deliveredBytes, long elapsedNanos, boolean linkLimited) {
    long measured = (long) ((double) deliveredBytes * TARGET_NANOS / Math.max(1, elapsedNanos));
    long trusted = Math.max(bytes, GROWTH_MAX * deliveredBytes);
    // A quick delivery may have been limited by the writer, so it never shrinks the window.
    long floor =
        elapsedNanos <= TARGET_NANOS ? bytes : linkLimited ? BYTES_MIN : SLOW_SERVER_BYTES_MIN;
    bytes = Math.min(trusted, Math.max(floor, measured));
    linkWasLimit = bytes < OUTAGE_BYTES && (linkLimited || linkWasLimit);
  }
}
