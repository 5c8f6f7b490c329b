package io.distfs.server.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.server.lease.SessionStatus;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.runtime.Ordered;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * When the leader last heard of each session. The leader's memory: a new leader gives every session
 * that is not stale its full time again, or half of it if its leases have expired. Thread-safe;
 * bounded by the number of sessions alive.
 *
 * <pre>
 *   active -- timeout --> given up -- MarkStale is applied --> stale -- revoke --> revoked
 *     ^                                                          |
 *     +------------------------- heard --------------------------+
 * </pre>
 *
 * <p>Keep-alives are refused while a session is given up or revoked, or its leases are expiring: a
 * command about it is in flight.
 */
public final class SessionWatch implements SessionStatus {
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final Map<SessionId, Long> heardNanos = new HashMap<>();

  /** Found overdue, so that others may have their locks at any moment: too late for a sign. */
  @GuardedBy("lock")
  private final Set<SessionId> givenUp = new HashSet<>();

  @GuardedBy("lock")
  private final Set<SessionId> revoked = new HashSet<>();

  @GuardedBy("lock")
  private final Set<SessionId> expiring = new HashSet<>();

  /** Refused from now on, so that they time out. */
  @GuardedBy("lock")
  private final Set<SessionId> evicted = new HashSet<>();

  /** Changed under the lock. */
  private final Set<SessionId> stale = ConcurrentHashMap.newKeySet();

  @GuardedBy("lock")
  private @Nullable Long roundNanos;

  /**
   * A round of looking after the sessions begins, as several do in a second. One that comes too
   * late shows that this server stood still: not the sessions were silent, it was deaf, and that
   * time does not count.
   *
   * @param lateNanos time since the last round that is too long
   */
  void round(long nowNanos, long lateNanos) {
    lock.lock();
    try {
      long gap = roundNanos == null ? 0 : nowNanos - roundNanos;
      if (gap > lateNanos) {
        heardNanos.replaceAll((session, heard) -> Math.min(nowNanos, heard + gap));
      }
      roundNanos = nowNanos;
    } finally {
      lock.unlock();
    }
  }

  /** A session that is alive in the state has shown a sign of life; false if that came too late. */
  boolean heard(SessionId session, long nowNanos) {
    lock.lock();
    try {
      if (givenUp.contains(session)
          || revoked.contains(session)
          || evicted.contains(session)
          || expiring.contains(session)) {
        return false;
      }
      stale.remove(session);
      heardNanos.put(session, nowNanos);
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** As {@link #heard}, of a session nobody has looked up: counts only if it is known here. */
  public void heardIfKnown(SessionId session, long nowNanos) {
    lock.lock();
    try {
      if (!givenUp.contains(session) && !evicted.contains(session)) {
        stale.remove(session);
        heardNanos.replace(session, nowNanos);
      }
    } finally {
      lock.unlock();
    }
  }

  /** All timers begin anew: leadership has. */
  void restart(Collection<SessionId> staleBefore) {
    lock.lock();
    try {
      heardNanos.clear();
      givenUp.clear();
      revoked.clear();
      evicted.clear();
      expiring.clear();
      stale.clear();
      stale.addAll(staleBefore);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Which sessions have been silent for too long, and are not stale or revoked yet. Sessions not
   * heard of yet begin their time now.
   *
   * @param alive all sessions of the state
   */
  List<SessionId> overdue(Collection<SessionId> alive, long nowNanos, long nanosMax) {
    List<SessionId> overdue = new ArrayList<>();
    lock.lock();
    try {
      heardNanos.keySet().retainAll(alive);
      givenUp.retainAll(alive);
      revoked.retainAll(alive);
      evicted.retainAll(alive);
      expiring.retainAll(alive);
      for (SessionId session : alive) {
        long heard = heardNanos.computeIfAbsent(session, ignored -> nowNanos);
        if (givenUp.contains(session)
            || (nowNanos - heard > nanosMax
                && !stale.contains(session)
                && !revoked.contains(session))) {
          overdue.add(session);
        }
      }
      givenUp.addAll(overdue);
      return overdue;
    } finally {
      lock.unlock();
    }
  }

  /** Counts a session's time from that moment, unless this leader has heard of it. */
  void backdate(SessionId session, long sinceNanos) {
    lock.lock();
    try {
      heardNanos.putIfAbsent(session, sinceNanos);
    } finally {
      lock.unlock();
    }
  }

  /**
   * If a session is still silent for that long, its keep-alives are refused until {@link
   * #endLeaseExpiry}: the next leader would not know of a lease that was granted meanwhile.
   */
  void beginLeaseExpiry(SessionId session, long nowNanos, long nanosMin) {
    lock.lock();
    try {
      if (silentNanos(session, nowNanos) > nanosMin) {
        expiring.add(session);
      }

    } finally {
      lock.unlock();
    }
  }

  List<SessionId> expiring() {
    lock.lock();
    try {
      return List.copyOf(expiring);
    } finally {
      lock.unlock();
    }
  }

  /** The replicated state says that the session has no leases. */
  void endLeaseExpiry(SessionId session) {
    lock.lock();
    try {
      expiring.remove(session);
    } finally {
      lock.unlock();
    }
  }

  /** An overdue session is stale in the replicated state now, and may resume. */
  void markedStale(SessionId session) {
    lock.lock();
    try {
      if (givenUp.remove(session) && !revoked.contains(session)) {
        stale.add(session);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Only these are stale in the state: a command that was in flight may have cleared a mark. */
  void retainStale(Set<SessionId> marked) {
    lock.lock();
    try {
      stale.retainAll(marked);
    } finally {
      lock.unlock();
    }
  }

  /** Stops counting what a session sends; false if it is being evicted already. */
  public boolean evict(SessionId session) {
    lock.lock();
    try {
      return evicted.add(session);
    } finally {
      lock.unlock();
    }
  }

  public Set<SessionId> evicted() {
    lock.lock();
    try {
      return Ordered.copyOf(evicted);
    } finally {
      lock.unlock();
    }
  }

  /** Time since a session was last heard, or since this leader first looked for it. */
  public long silentNanos(SessionId session, long nowNanos) {
    lock.lock();
    try {
      return Math.max(0, nowNanos - heardNanos.getOrDefault(session, nowNanos));
    } finally {
      lock.unlock();
    }
  }

  @Override
  public boolean isStale(SessionId session) {
    return stale.contains(session);
  }

  public boolean hasStale() {
    return !stale.isEmpty();
  }

  /** Decides that a stale or overdue session ends; false if it has resumed, or is revoked. */
  boolean revoke(SessionId session) {
    lock.lock();
    try {
      return (stale.remove(session) || givenUp.remove(session)) && revoked.add(session);
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void abandoned(SessionId session) {
    lock.lock();
    try {
      stale.remove(session);
      revoked.add(session);
    } finally {
      lock.unlock();
    }
  }

  /** Revoked sessions that {@link #overdue} last saw alive. */
  @Override
  public List<SessionId> revoked() {
    lock.lock();
    try {
      return List.copyOf(revoked);
    } finally {
      lock.unlock();
    }
  }
}
