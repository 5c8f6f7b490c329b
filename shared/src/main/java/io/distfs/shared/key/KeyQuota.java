package io.distfs.shared.key;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/** Slots of a shared resource, limited for each key and for all of them together. Thread-safe. */
public final class KeyQuota {
  private final int perKeyMax;
  private final int totalMax;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Map<KeyId, Integer> held = new HashMap<>();

  @GuardedBy("lock")
  private int total;

  public KeyQuota(int perKeyMax, int totalMax) {
    this.perKeyMax = perKeyMax;
    this.totalMax = totalMax;
  }

  /** Takes a slot; false if a limit is reached. */
  public boolean tryAcquire(KeyId key) {
    lock.lock();
    try {
      if (total >= totalMax || held.getOrDefault(key, 0) >= perKeyMax) {
        return false;
      }
      held.merge(key, 1, Integer::sum);
      total++;
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Returns a slot that was acquired. */
  public void release(KeyId key) {
    lock.lock();
    try {
      held.computeIfPresent(key, (_, count) -> count == 1 ? null : count - 1);
      total--;
    } finally {
      lock.unlock();
    }
  }
}
