package io.distfs.server.session;

import io.distfs.rules.query.ReadOnlySession;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaReader;
import io.distfs.shared.id.SessionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Finds the live read-only sessions that keep space from being freed: they do not report on new
 * orphans, which stops all collection, or they hold orphans while space is short. {@link #overdue}
 * is for one thread.
 */
final class OrphanDeadlines {
  /** In session timeouts. A mount that merely pauses becomes stale long before. */
  static final int TIMEOUTS = 3;

  private final ToLongFunction<SessionId> positions;
  private volatile Map<SessionId, Debt> debts = Map.of();

  /** Since then a session owes a report up to this orphan. Smaller steps do not count. */
  private record Debt(long orphanSequence, long sinceNanos) {}

  OrphanDeadlines(ToLongFunction<SessionId> positions) {
    this.positions = positions;
  }

  /** One round; returns the sessions whose time is up. */
  List<SessionId> overdue(
      List<ReadOnlySession> sessions,
      MetaReader state,
      boolean isSpaceShort,
      long nowNanos,
      long timeoutNanos) {
    long newest = new StateFacts(state).orphanSequence();
    Map<SessionId, Debt> open = new HashMap<>();
    List<SessionId> overdue = new ArrayList<>();
    for (ReadOnlySession each : sessions) {
      long passed = Math.max(each.orphansReported(), positions.applyAsLong(each.session()));
      boolean holdsSpace = isSpaceShort && each.holdsOrphans(state);
      if (each.isStale() || (passed >= newest && !holdsSpace)) {
        continue;
      }
      Debt debt = debts.get(each.session());
      if (debt == null || (passed >= debt.orphanSequence && !holdsSpace)) {
        debt = new Debt(newest, nowNanos);
      }
      open.put(each.session(), debt);
      if (nowNanos - debt.sinceNanos > TIMEOUTS * timeoutNanos) {
        overdue.add(each.session());
      }
    }
    debts = open;
    return overdue;
  }

  /** This server has become the leader. */
  void clear() {
    debts = Map.of();
  }
}
