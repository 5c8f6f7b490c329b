package io.distfs.server.lease;

import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Generation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The sessions that take leases in one term: keep-alives, generations, expiry. Not thread-safe. */
final class LeaseSessions {
  /** Two keep-alives are missing by then. */
  private static final long LATE_NANOS = 2_500_000_000L;

  private final long term;
  private final long expiryNanos;
  private final Predicate<SessionId> isStale;
  private final long beganNanos;
  private final Map<SessionId, LeaseSession> sessions = new HashMap<>();

  /** Sessions that may still cache what an earlier leader has leased to them. */
  private final Set<SessionId> unconfirmed;

  /**
   * A new leader has had no keep-alive yet.
   *
   * @param inherited the sessions that took leases from earlier leaders
   */
  LeaseSessions(
      long term,
      Collection<SessionId> inherited,
      LeaseTimes times,
      Predicate<SessionId> isStale,
      long nowNanos) {
    this.term = term;
    this.unconfirmed = new HashSet<>(inherited);
    this.expiryNanos = times.expiryNanos();
    this.isStale = isStale;
    this.beganNanos = nowNanos;
  }

  long term() {
    return term;
  }

  /** Null if the session has ended, or has sent no keep-alive in this term. */
  @Nullable LeaseSession get(SessionId id) {
    return sessions.get(id);
  }

  /** As {@link #get}, and also null while the session's read leases are expired. */
  @Nullable LeaseSession live(SessionId id) {
    LeaseSession session = sessions.get(id);
    return session == null || session.isExpired ? null : session;
  }

  Collection<LeaseSession> all() {
    return sessions.values();
  }

  boolean isEmpty() {
    return sessions.isEmpty() && unconfirmed.isEmpty();
  }

  /**
   * Renews a session's leases.
   *
   * @param reported the generation that the client is in; it caches nothing of an older one
   * @return the current generation; null if a recall has been open for so long that the leases must
   *     expire as if the session were unresponsive
   */
  @Nullable Generation keepAlive(
      SessionId id, Generation reported, boolean isReadOnly, long nowNanos) {
    LeaseSession session =
        sessions.computeIfAbsent(id, _ -> new LeaseSession(id, isReadOnly, nowNanos));
    if (session.recalls.oldestNanos(nowNanos) > expiryNanos) {
      return null;
    }
    session.keepAliveNanos = nowNanos;
    session.isExpired = false;
    Generation current = generation(id);
    if (reported.equals(current)) {
      unconfirmed.remove(id);
    }
    return current;
  }

  /** The generation of the leases that the session gets now. */
  Generation generation(SessionId id) {
    LeaseSession session = sessions.get(id);
    return new Generation(term, session == null ? 0 : session.expiryCount);
  }

  long cleanSequence(SessionId id) {
    LeaseSession session = sessions.get(id);
    return session == null ? 0 : session.cleanSequence;
  }

  /** Whether another session may still use the leases of an earlier leader. */
  boolean hasUnconfirmedBesides(SessionId id) {
    return unconfirmed.size() > (unconfirmed.contains(id) ? 1 : 0);
  }

  boolean isStale(SessionId id) {
    return isStale.test(id);
  }

  /** Whether a session's keep-alive, or its response to a recall, is overdue. */
  boolean isLate(SessionId id, long nowNanos) {
    LeaseSession session = live(id);
    return session == null || session.lateNanos(nowNanos) >= LATE_NANOS;
  }

  /**
   * The late sessions that may block others, each with its delay in nanoseconds.
   *
   * @param writers they block others even after their read leases have expired
   */
  Map<SessionId, Long> late(Set<SessionId> writers, long nowNanos) {
    Map<SessionId, Long> late = new HashMap<>();
    unconfirmed.forEach(id -> late.put(id, nowNanos - beganNanos));
    writers.forEach(id -> late.put(id, nowNanos - beganNanos));
    for (LeaseSession session : sessions.values()) {
      if (!session.isExpired || late.containsKey(session.id)) {
        late.put(session.id, session.lateNanos(nowNanos));
      }
    }
    late.values().removeIf(nanos -> nanos < LATE_NANOS);
    return late;
  }

  /** Marks the sessions whose read leases expire now, and returns them. */
  List<LeaseSession> expire(long nowNanos) {
    if (nowNanos - beganNanos > expiryNanos) {
      unconfirmed.clear(); // the leases of earlier leaders have expired
    }
    List<LeaseSession> expired = new ArrayList<>();
    for (LeaseSession session : sessions.values()) {
      if (!session.isExpired && nowNanos - session.keepAliveNanos > expiryNanos) {
        session.isExpired = true;
        session.expiryCount++;
        expired.add(session);
      }
    }
    return expired;
  }

  @Nullable LeaseSession remove(SessionId id) {
    unconfirmed.remove(id);
    return sessions.remove(id);
  }
}
