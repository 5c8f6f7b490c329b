package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitRecall;
import java.util.List;
import java.util.Map;

/**
 * All lease state of one leader in one term, and the events that concern several of its parts. Not
 * thread-safe: {@link Leases} guards it and its parts.
 */
final class TermLeases {
  final LeaseSessions sessions;
  final Contention contention;
  final LeaseTable table;
  final LeaseBudget budget;
  final GrantPolicy policy;
  final Grantor grantor;
  final QuotaRevocations revocations;
  final DeletedSnapshots deletedSnapshots = new DeletedSnapshots();

  /**
   * A term without leases.
   *
   * @param index of the last log entry before it
   */
  TermLeases(
      LeaseSessions sessions,
      long index,
      GrantPolicy policy,
      LeaseBudget.Limits limits,
      long nowNanos) {
    this.sessions = sessions;
    this.policy = policy;
    this.contention = new Contention(sessions);
    this.table = new LeaseTable(sessions, contention, index, nowNanos);
    this.budget = new LeaseBudget(limits, sessions, table);
    this.grantor = new Grantor(sessions, table, budget, policy);
    this.revocations = new QuotaRevocations(sessions, table);
  }

  /** Whether no session takes leases, or took them from an earlier leader. */
  boolean isUnused() {
    return sessions.isEmpty() && table.writers.isEmpty();
  }

  /** Whether another session has a write lease on one of these inodes, and is late. */
  boolean hasLateWriter(SessionId by, List<InodeId> inodes, long nowNanos) {
    return inodes.stream()
        .map(inode -> table.writers.other(by, inode))
        .anyMatch(writer -> writer != null && sessions.isLate(writer, nowNanos));
  }

  /** See {@link LeaseSessions#late}. */
  Map<SessionId, Long> late(long nowNanos) {
    return sessions.late(table.writers.sessions(), nowNanos);
  }

  /** A session has released the write leases of its commands up to this sequence. */
  void clean(SessionId id, long sequence) {
    table.writers.clean(id, sequence);
    revocations.clean(id, sequence);
    LeaseSession session = sessions.get(id);
    if (session != null) {
      session.cleanSequence = Math.max(session.cleanSequence, sequence);
    }
  }

  /** A session has ended, and all its leases with it. */
  void end(SessionId id) {
    table.staleReaders.disable(id);
    clean(id, Long.MAX_VALUE);
    LeaseSession session = sessions.remove(id);
    if (session != null) {
      table.dropReadLeases(session);
    }
  }

  /** Expires leases and repeats recalls. Returns the sessions whose read leases expire now. */
  List<SessionId> tick(long nowNanos) {
    List<LeaseSession> expired = sessions.expire(nowNanos);
    expired.forEach(table::dropReadLeases);
    table.tick(nowNanos);
    deletedSnapshots.sweep(
        table.holders,
        (inode, holder) ->
            table.outbox.recall(holder.session, inode, AwaitRecall.Kind.DROP, nowNanos));
    revocations.recall(nowNanos);
    policy.tick(nowNanos);
    contention.tick(nowNanos);
    budget.tick(nowNanos);
    return expired.stream().map(session -> session.id).toList();
  }
}
