package io.distfs.client.lock;

import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.rules.inode.SessionLocks;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.DelegationChange;
import io.distfs.shared.message.HeldLock;
import io.distfs.shared.message.Outcome;
import io.distfs.shared.message.Result;
import io.distfs.shared.runtime.Scheduler;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Whether the locks of one inode are decided here or at the leader. Thread-safe; no clock, no I/O.
 *
 * <pre>
 *   NONE --> ACQUIRING --> HELD --> RETURNING --> NONE
 * </pre>
 *
 * <p>Without a delegation {@code locks} follows the leader's outcomes, and may be wrong after a
 * timeout. That is safe, because the leader delegates only if its own rows are the same.
 */
final class FileDelegation {
  /** A delegation costs two commits, so a file that is locked only once or twice gets none. */
  static final int REQUESTS_MIN = 6;

  /** Short, because a mount that dies with a delegation delays others until it is stale. */
  static final long IDLE_NANOS = 3_000_000_000L;

  /** After a recall or a refusal. */
  static final long BACKOFF_NANOS = 10_000_000_000L;

  private enum State {
    NONE,
    ACQUIRING,
    HELD,
    RETURNING
  }

  private final ReentrantLock mutex = Scheduler.current().newLock();
  private final InodeId inode;
  private final StateJournal journal;
  private State state = State.NONE;
  private long id;
  private SessionLocks locks;
  private int requests;
  private int atLeader;
  private long usedNanos;
  private long backoffEndNanos;

  FileDelegation(SessionId session, InodeId inode, long nowNanos, StateJournal journal) {
    this.journal = journal;
    this.inode = inode;
    this.locks = new SessionLocks(session, List.of());
    this.usedNanos = nowNanos;
    this.backoffEndNanos = nowNanos;
  }

  /**
   * Takes a predecessor's delegation for held. It must be returned next: the leader may not have
   * granted it.
   */
  void inherit(DelegationChange.Return left) {
    mutex.lock();
    try {
      state = left.id() == 0 ? State.NONE : State.HELD;
      id = left.id();
      locks = new SessionLocks(locks.session(), left.locks());
    } finally {
      mutex.unlock();
    }
  }

  private void record() {
    if (state == State.NONE && locks.locks().isEmpty()) {
      journal.remove(StateRecord.Delegation.key(locks.session(), inode));
    } else {
      journal.put(
          new StateRecord.Delegation(
              locks.session(),
              new DelegationChange.Return(inode, state == State.NONE ? 0 : id, locks.locks())));
    }
  }

  /** Counts a lock request. Returns the command to send first, if a delegation would pay off. */
  @Nullable DelegationChange request(LongSupplier ids, boolean allowed, long nowNanos) {
    mutex.lock();
    try {
      requests = isIdle(nowNanos) ? 1 : Math.min(requests + 1, REQUESTS_MIN);
      usedNanos = nowNanos;
      if (!allowed
          || state != State.NONE
          || atLeader > 0
          || requests < REQUESTS_MIN
          || nowNanos - backoffEndNanos < 0
          || locks.locks().size() > DelegationChange.LOCKS_MAX / 2) {
        return null;
      }
      state = State.ACQUIRING;
      id = ids.getAsLong();
      record();
      return new DelegationChange.Acquire(inode, id, locks.locks());
    } finally {
      mutex.unlock();
    }
  }

  /**
   * Decides a request in memory; null if the leader has to.
   *
   * @param leased whether the session's leases are valid. Otherwise the delegation may be revoked,
   *     and an unlock must not hide that a lock was held then
   */
  @Nullable Outcome decide(FileLock request, boolean leased) {
    mutex.lock();
    try {
      if (state != State.HELD || !request.hasValidRange()) {
        return null;
      }
      HeldLock conflict = locks.conflict(request);
      SessionLocks after = locks.after(request, conflict == null);
      boolean releasesNothing = request.mode() == FileLock.Mode.UNLOCK && after.equals(locks);
      if (!(leased || releasesNothing) || after.locks().size() > DelegationChange.LOCKS_MAX) {
        return null;
      }
      locks = after;
      record();
      return conflict == null
          ? Outcome.DONE
          : new Outcome(Errno.EAGAIN, new Result.LockDenied(conflict));
    } finally {
      mutex.unlock();
    }
  }

  /** F_GETLK in memory; null if the leader has to respond. */
  Answer.@Nullable Lock find(FileLock wanted, boolean leased) {
    mutex.lock();
    try {
      return state == State.HELD && leased ? new Answer.Lock(locks.conflict(wanted)) : null;
    } finally {
      mutex.unlock();
    }
  }

  /** No delegation is acquired until {@link #endAtLeader}. */
  void beginAtLeader() {
    mutex.lock();
    try {
      atLeader++;
    } finally {
      mutex.unlock();
    }
  }

  void endAtLeader() {
    mutex.lock();
    try {
      atLeader--;
    } finally {
      mutex.unlock();
    }
  }

  /** Follows a decision of the leader, unless the locks are too many for a delegation anyway. */
  void decided(FileLock request, Outcome outcome) {
    mutex.lock();
    try {
      boolean granted = outcome.errno() == Errno.OK;
      if (granted || outcome.result() instanceof Result.LockDenied) {
        SessionLocks after = locks.after(request, granted);
        if (after.locks().size() <= DelegationChange.LOCKS_MAX) {
          locks = after;
          record();
        }
      }
    } finally {
      mutex.unlock();
    }
  }

  /** The file is contended: no delegation is acquired for a while. */
  void backOff(long nowNanos) {
    mutex.lock();
    try {
      backoffEndNanos = nowNanos + BACKOFF_NANOS;
    } finally {
      mutex.unlock();
    }
  }

  /** Stops deciding in memory. Returns the command to send, or null if no delegation is held. */
  @Nullable DelegationChange beginReturn() {
    mutex.lock();
    try {
      if (state != State.HELD) {
        return null;
      }
      state = State.RETURNING;
      return new DelegationChange.Return(inode, id, locks.locks());
    } finally {
      mutex.unlock();
    }
  }

  /** A command of this object was applied, or certainly was not. */
  void completed(DelegationChange change, boolean applied, long nowNanos) {
    mutex.lock();
    try {
      if (change instanceof DelegationChange.Acquire acquire && acquire.id() == id) {
        state = applied ? State.HELD : State.NONE;
        if (!applied) {
          backOff(nowNanos);
        }
      } else if (change instanceof DelegationChange.Return back && back.id() == id) {
        state = applied ? State.NONE : State.HELD;
      }
      record();
    } finally {
      mutex.unlock();
    }
  }

  /** The leader has revoked a delegation. Returns whether locks were lost with it. */
  boolean revoked(long revokedId) {
    mutex.lock();
    try {
      if (revokedId != id || state == State.NONE) {
        return false;
      }
      if (!locks.locks().isEmpty()) {
        return true;
      }
      state = State.NONE;
      id = 0; // the outcome of a command in flight must not revive it
      record();
      return false;
    } finally {
      mutex.unlock();
    }
  }

  /** Whether the leader may regard this session as the delegate. */
  boolean isDelegated() {
    mutex.lock();
    try {
      return state != State.NONE;
    } finally {
      mutex.unlock();
    }
  }

  boolean isIdle(long nowNanos) {
    mutex.lock();
    try {
      return nowNanos - usedNanos > IDLE_NANOS;
    } finally {
      mutex.unlock();
    }
  }

  /** Whether nothing but the copy of the leader's locks is worth keeping. */
  boolean isDisposable(long nowNanos) {
    mutex.lock();
    try {
      return state == State.NONE && isIdle(nowNanos) && nowNanos - backoffEndNanos >= 0;
    } finally {
      mutex.unlock();
    }
  }
}
