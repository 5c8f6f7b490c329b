package io.distfs.server.lease;

import java.time.Duration;

/**
 * How long read leases last without a keep-alive.
 *
 * @param validNanos the client uses them for this long after it sent its last acknowledged
 *     keep-alive
 * @param expiryNanos the leader respects them for this long after it received that one; a quarter
 *     more, so that clocks may run at different rates
 */
public record LeaseTimes(long validNanos, long expiryNanos) {
  private static final Duration EXPIRY_MAX = Duration.ofSeconds(10);

  /** The times for a session timeout: leases expire well before the session does. */
  public static LeaseTimes of(Duration session) {
    long expiry = Math.min(EXPIRY_MAX.toNanos(), session.toNanos() / 2);
    return new LeaseTimes(expiry / 5 * 4, expiry);
  }
}
