package io.distfs.server.lease;

import io.distfs.shared.id.SessionId;
import io.distfs.shared.runtime.Ordered;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Which sessions block others, for the expiry of sessions and for diagnosis. Not thread-safe. */
final class Contention {
  /** A waiting request is checked several times in this period. */
  private static final long BLOCKER_VALID_NANOS = 1_000_000_000L;

  /** Longer than the gap between two keep-alives. */
  private static final long LATE_NANOS = 1_500_000_000L;

  private final LeaseSessions sessions;
  private final Map<SessionId, Blocker> byWaiter = new HashMap<>();
  private final Set<SessionId> contended = new HashSet<>();

  private record Blocker(SessionId session, long nanos) {}

  Contention(LeaseSessions sessions) {
    this.sessions = sessions;
  }

  /** A request conflicts with a session's write lease, which ends that session if it is stale. */
  void contend(SessionId writer) {
    contended.add(writer);
  }

  /** The writers that were {@linkplain #contend contended} since the last call. */
  Set<SessionId> takeContended() {
    Set<SessionId> taken = Ordered.copyOf(contended);
    contended.clear();
    return taken;
  }

  /** Those that {@link #takeContended} would return now, and that pass a filter. */
  List<SessionId> contended(Predicate<SessionId> filter) {
    return contended.stream().filter(filter).sorted().toList();
  }

  /** A request waits for a holder's lease or delegation. */
  void noteWait(SessionId waiter, SessionId holder, long nowNanos) {
    LeaseSession session = sessions.get(holder);
    if (session == null || session.lateNanos(nowNanos) >= LATE_NANOS) {
      byWaiter.put(waiter, new Blocker(holder, nowNanos));
    }
  }

  /** The late session that a request of this one has just waited for, or null. */
  @Nullable SessionId blockerOf(SessionId waiter) {
    Blocker blocker = byWaiter.get(waiter);
    return blocker == null ? null : blocker.session;
  }

  void tick(long nowNanos) {
    byWaiter.values().removeIf(blocker -> nowNanos - blocker.nanos > BLOCKER_VALID_NANOS);
  }
}
