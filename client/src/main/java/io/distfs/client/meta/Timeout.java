package io.distfs.client.meta;

/**
 * When a mutation fails with ETIMEDOUT.
 *
 * @param atNanos by the client's running clock
 * @param onlyIfUnsent whether it stays open beyond that time once it may have reached a server
 */
record Timeout(long atNanos, boolean onlyIfUnsent) {
  /** Whether it was sent or not. */
  static Timeout at(long nanos) {
    return new Timeout(nanos, false);
  }

  boolean hasPassed(long nowNanos) {
    return nowNanos - atNanos >= 0;
  }
}
