package io.distfs.server.lease;

import io.distfs.shared.id.SessionId;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** For diagnosis: which late session each session has just waited for. Not thread-safe. */
final class Blockers {
  /** A waiting request is checked several times in this period. */
  private static final long VALID_NANOS = 1_000_000_000L;

  /** Longer than the gap between two keep-alives. */
  private static final long LATE_NANOS = 1_500_000_000L;

  private final Map<SessionId, Blocker> byWaiter = new HashMap<>();

  private record Blocker(SessionId session, long nanos) {}

  /** A request needs the lease of a holder, whose state is null if this leader never heard it. */
  void note(SessionId waiter, SessionId holder, @Nullable LeaseSession state, long nowNanos) {
    if (state == null || state.lateNanos(nowNanos) >= LATE_NANOS) {
      byWaiter.put(waiter, new Blocker(holder, nowNanos));
    }
  }

  @Nullable SessionId of(SessionId waiter) {
    Blocker blocker = byWaiter.get(waiter);
    return blocker == null ? null : blocker.session;
  }

  void tick(long nowNanos) {
    byWaiter.values().removeIf(blocker -> nowNanos - blocker.nanos > VALID_NANOS);
  }
}
