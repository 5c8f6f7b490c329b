package io.distfs.server.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.key.KeyId;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Token buckets for each key and for all keys together. A bucket is stored as the time at which it
 * is full again. Thread-safe.
 */
final class KeyRate {
  private final long keyTokenNanos;
  private final long totalTokenNanos;
  private final long burstNanos;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final Map<KeyId, Long> keyFullNanos = new HashMap<>();

  @GuardedBy("lock")
  private long totalFullNanos;

  /** Full buckets, which hold the tokens of {@code burst}. */
  KeyRate(int perKeyPerSecond, int totalPerSecond, Duration burst, long nowNanos) {
    this.keyTokenNanos = TimeUnit.SECONDS.toNanos(1) / perKeyPerSecond;
    this.totalTokenNanos = TimeUnit.SECONDS.toNanos(1) / totalPerSecond;
    this.burstNanos = burst.toNanos();
    this.totalFullNanos = nowNanos;
  }

  /** Takes tokens from both buckets; false if either has too few. */
  boolean tryTake(KeyId key, int tokens, long nowNanos) {
    lock.lock();
    try {
      if (totalFullNanos - nowNanos < -burstNanos) {
        keyFullNanos.values().removeIf(full -> full - nowNanos <= 0);
      }
      long keyDebt =
          Math.max(0, keyFullNanos.getOrDefault(key, nowNanos) - nowNanos) + tokens * keyTokenNanos;
      long totalDebt = Math.max(0, totalFullNanos - nowNanos) + tokens * totalTokenNanos;
      if (keyDebt > burstNanos || totalDebt > burstNanos) {
        return false;
      }
      keyFullNanos.put(key, nowNanos + keyDebt);
      totalFullNanos = nowNanos + totalDebt;
      return true;
    } finally {
      lock.unlock();
    }
  }
}
