package io.distfs.mount.adapter;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.call.Waiting;
import io.distfs.shared.fs.FileType;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * Which names, absent ones too, the kernel may answer for by itself. A lock brings what others made
 * and removed under it: once one is granted nothing from before may be believed, or a database
 * would miss the journal that a killed writer left beside it. Thread-safe.
 *
 * <pre>
 *   until the first lock    every name is believed for the time-out; that lock waits it out
 *   from then on            names of folders only, which lie on the way to all others
 * </pre>
 *
 * <p>What a listing has just brought is always believed: who lists files asks for each of them
 * next.
 */
public final class BelievedNames {
  /** Longer time-outs are those of a mount that no other shares its files with. */
  private static final Duration SHARED_TIMEOUT_MAX = Duration.ofSeconds(1);

  /** The kernel counts in ticks, from when it has the answer. */
  private static final Duration SLACK = Duration.ofMillis(100);

  private final boolean shared;
  private final long validNanos;
  private final LongSupplier nanoClock;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private long firstLockNanos;

  private volatile boolean locksUsed;

  /**
   * The names of a new mount.
   *
   * @param timeout how long the kernel believes a name
   */
  public BelievedNames(Duration timeout) {
    this(timeout, System::nanoTime);
  }

  BelievedNames(Duration timeout, LongSupplier nanoClock) {
    this.shared = !timeout.isZero() && timeout.compareTo(SHARED_TIMEOUT_MAX) <= 0;
    this.validNanos = timeout.plus(SLACK).toNanos();
    this.nanoClock = nanoClock;
  }

  /** Whether the name of something of that type may be believed. */
  public boolean isBelieved(FileType type) {
    return !locksUsed || type == FileType.DIRECTORY;
  }

  /** Whether it may be believed that a name does not exist. */
  public boolean isAbsenceBelieved() {
    return !locksUsed;
  }

  /** Before a lock is asked for: returns when the kernel believes nothing it must not. */
  public void lockWanted() {
    if (!shared) {
      return;
    }
    long left;
    lock.lock();
    try {
      long now = nanoClock.getAsLong();
      if (!locksUsed) {
        firstLockNanos = now;
        locksUsed = true;
      }
      left = firstLockNanos + validNanos - now;
    } finally {
      lock.unlock();
    }
    if (left > 0) {
      Waiting.pause(Duration.ofNanos(left));
    }
  }
}
