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
 * leases would miss files whose creation is still written behind. Confined to the lock of its
 * {@link LeaseTable}.
 */
public final class FlushRound {
  private final Map<SessionId, LeaseSession> sessions;
  private final Writers writers;
  private final Outbox outbox;
  private final Revocations revocations;

  /** With the number of flushes that each had confirmed before this round. */
  private final Map<SessionId, Long> pending = new HashMap<>();

  FlushRound(
      Map<SessionId, LeaseSession> sessions,
      Writers writers,
      Outbox outbox,
      Revocations revocations,
      Predicate<SessionId> scope) {
    this.sessions = sessions;
    this.writers = writers;
    this.outbox = outbox;
    this.revocations = revocations;
    writers.sessions().stream().filter(scope).forEach(id -> pending.put(id, flushes(id)));
  }

  private long flushes(SessionId id) {
    LeaseSession session = sessions.get(id);
    return session == null ? 0 : session.flushes;
  }

  /** Asks the sessions that have not flushed yet. Returns them, and those with revoked leases. */
  public Set<SessionId> advance(long nowNanos) {
    pending.keySet().retainAll(writers.sessions());
    pending.entrySet().removeIf(entry -> flushes(entry.getKey()) > entry.getValue());
    for (SessionId id : pending.keySet()) {
      outbox.recall(sessions.get(id), AwaitRecall.FLUSH, AwaitRecall.Kind.SHARE, nowNanos);
    }
    Set<SessionId> awaited = new HashSet<>(pending.keySet());
    awaited.addAll(revocations.sessions());
    return awaited;
  }

  /** Withdraws open requests: their responses must not count for a later round. */
  public void end() {
    sessions.values().forEach(session -> session.recalls.withdraw(AwaitRecall.FLUSH));
  }
}
