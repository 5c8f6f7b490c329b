package io.distfs.mount.direct;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Who may take the next request. The leader reads a request and works on it itself, and goes on
 * leading while that needs no wait; right before a wait it hands the lead on. So requests answered
 * from memory cost no change of threads, and those that wait hold nobody up. Thread-safe.
 *
 * <p>The follower that came last leads next: its caches are warm.
 */
final class Leadership {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition followed = lock.newCondition();

  /** When a thread last became a follower. */
  @GuardedBy("lock")
  private long followedNanos = System.nanoTime();

  @GuardedBy("lock")
  private final Deque<Follower> followers = new ArrayDeque<>();

  @GuardedBy("lock")
  private int vacant;

  @GuardedBy("lock")
  private boolean over;

  /** At most so many lead at once. */
  Leadership(int leaders) {
    this.vacant = leaders;
  }

  /** A thread that leads now and then; made by it. */
  static final class Follower {
    private final Thread thread = Thread.currentThread();
    private volatile boolean called;
  }

  /** How a wait to lead ended. */
  enum Outcome {
    LEADS,
    /** Others were enough all that time. */
    IDLE,
    /** There is nothing to lead any more. */
    OVER
  }

  /** Waits to lead, so long at most. */
  Outcome acquire(Follower self, long nanosMax) {
    self.called = false;
    long now = System.nanoTime();
    lock.lock();
    try {
      if (over) {
        return Outcome.OVER;
      }
      if (vacant > 0) {
        vacant--;
        return Outcome.LEADS;
      }
      followers.addFirst(self);
      followedNanos = now;
      followed.signal();
    } finally {
      lock.unlock();
    }
    long end = now + nanosMax;
    while (!self.called) {
      long left = end - System.nanoTime();
      if (left <= 0 && leaves(self)) {
        return Outcome.IDLE;
      }
      LockSupport.parkNanos(this, Math.max(1, left));
    }
    return isOver() ? Outcome.OVER : Outcome.LEADS;
  }

  /** Whether it goes without having been called. */
  private boolean leaves(Follower self) {
    lock.lock();
    try {
      return followers.remove(self);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Whether a follower could take the lead. Waits for one until so long after the last has come.
   */
  boolean awaitFollower(long intervalNanos) {
    lock.lock();
    try {
      while (followers.isEmpty()) {
        long left = followedNanos + intervalNanos - System.nanoTime();
        if (left <= 0) {
          return false;
        }
        long _ = followed.awaitNanos(left);
      }
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      lock.unlock();
    }
  }

  /** Hands the lead on; false if nobody was there to take it. */
  boolean release() {
    Follower next;
    lock.lock();
    try {
      next = followers.pollFirst();
      if (next == null) {
        vacant++;
        return false;
      }
    } finally {
      lock.unlock();
    }
    next.called = true;
    LockSupport.unpark(next.thread);
    return true;
  }

  /** Whether a request would find nobody to read it. */
  boolean isVacant() {
    lock.lock();
    try {
      return vacant > 0;
    } finally {
      lock.unlock();
    }
  }

  /** Sends everybody home. */
  void end() {
    lock.lock();
    try {
      over = true;
      for (Follower follower : followers) {
        follower.called = true;
        LockSupport.unpark(follower.thread);
      }
      followers.clear();
    } finally {
      lock.unlock();
    }
  }

  private boolean isOver() {
    lock.lock();
    try {
      return over;
    } finally {
      lock.unlock();
    }
  }
}
