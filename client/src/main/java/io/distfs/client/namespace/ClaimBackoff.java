package io.distfs.client.namespace;

import java.time.Duration;

/** Suspends one kind of claim after one that was in vain. Not thread-safe. */
final class ClaimBackoff {
  private final long pauseNanos;
  private boolean isStarted;
  private long startNanos;

  ClaimBackoff(Duration pause) {
    this.pauseNanos = pause.toNanos();
  }

  boolean allows(long nowNanos) {
    return !isStarted || nowNanos - startNanos >= pauseNanos;
  }

  void start(long nowNanos) {
    isStarted = true;
    startNanos = nowNanos;
  }

  void cancel() {
    isStarted = false;
  }
}
