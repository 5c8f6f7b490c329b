package io.distfs.server.lease;

import io.distfs.rules.row.Written;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.runtime.Ordered;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Recalls write leases for quotas. A row of write leases that predates a quota exempts data from
 * the limit until its session reports it as clean, which is later than its response to the recall.
 * Not thread-safe.
 */
final class QuotaRevocations {
  private final LeaseSessions sessions;
  private final LeaseTable table;
  private final Map<SessionId, List<Written>> open = new HashMap<>();

  QuotaRevocations(LeaseSessions sessions, LeaseTable table) {
    this.sessions = sessions;
    this.table = table;
  }

  /** Downgrades write leases. Nothing waits for that, so it never ends a stale session. */
  void downgrade(List<InodeId> inodes, long nowNanos) {
    for (InodeId inode : inodes) {
      SessionId writer = table.writers.other(SessionId.SYSTEM, inode);
      if (writer != null) {
        table.outbox.recall(writer, inode, AwaitRecall.Kind.SHARE, nowNanos);
      }
    }
  }

  /** Revokes all the rows that the state has. Flush rounds wait until they are clean. */
  void revokeAll(List<Written> rows, long nowNanos) {
    open.clear();
    rows.forEach(row -> open.computeIfAbsent(row.session(), _ -> new ArrayList<>()).add(row));
    sessions.all().forEach(session -> clean(session.id, session.cleanSequence));
    recall(nowNanos);
  }

  /** To be repeated: a session may have been unresponsive, or a grant still in flight. */
  void recall(long nowNanos) {
    open.forEach(
        (id, rows) -> {
          if (sessions.live(id) != null) {
            rows.forEach(row -> recall(row, nowNanos));
          }
        });
  }

  /** A lease that a later command has renewed was checked against the quota then. */
  private void recall(Written row, long nowNanos) {
    for (InodeId inode : row.inodes()) {
      if (table.writers.lastBy(row.session(), inode) == row.sequence()) {
        table.outbox.recall(row.session(), inode, AwaitRecall.Kind.SHARE, nowNanos);
      }
    }
  }

  void clean(SessionId id, long upTo) {
    List<Written> rows = open.get(id);
    if (rows != null && rows.removeIf(row -> row.sequence() <= upTo) && rows.isEmpty()) {
      open.remove(id);
    }
  }

  /** The sessions for which a limit may not hold yet. */
  Set<SessionId> sessions() {
    return Ordered.copyOf(open.keySet());
  }
}
