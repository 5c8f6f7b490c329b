package io.distfs.server.lease;

import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitRecall;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * One request to every session with write leases to commit all its changes. Recalling the known
 * leases would miss files whose creation is still written behind. One round runs at a time. Not
 * thread-safe.
 */
final class FlushRound {
  final TermLeases term;
  final long beganNanos;

  /** With the number of flushes that each had confirmed before this round. */
  private final Map<SessionId, Long> pending = new HashMap<>();

  FlushRound(TermLeases term, Predicate<SessionId> scope, long nowNanos) {
    this.term = term;
    this.beganNanos = nowNanos;
    term.table.writers.sessions().stream()
        .filter(scope)
        .forEach(id -> pending.put(id, flushes(id)));
  }

  private long flushes(SessionId id) {
    LeaseSession session = term.sessions.get(id);
    return session == null ? 0 : session.flushCount;
  }

  /** Asks the sessions that have not flushed yet. Returns them, and those with revoked leases. */
  Set<SessionId> advance(long nowNanos) {
    pending.keySet().retainAll(term.table.writers.sessions());
    pending.entrySet().removeIf(entry -> flushes(entry.getKey()) > entry.getValue());
    for (SessionId id : pending.keySet()) {
      term.table.outbox.recall(id, AwaitRecall.FLUSH, AwaitRecall.Kind.SHARE, nowNanos);
    }
    Set<SessionId> awaited = new HashSet<>(pending.keySet());
    awaited.addAll(term.revocations.sessions());
    return awaited;
  }

  /** Withdraws open requests: their responses must not count for a later round. */
  void end() {
    term.sessions.all().forEach(session -> session.recalls.withdraw(AwaitRecall.FLUSH));
  }
}
