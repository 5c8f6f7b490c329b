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
 * Rows of write leases that may predate a quota. Such a row exempts data from the limit until its
 * session reports it as clean, which is later than its response to the recall. Confined to the lock
 * of its {@link LeaseTable}.
 */
final class Revocations {
  private final Map<SessionId, LeaseSession> sessions;
  private final Writers writers;
  private final Outbox outbox;
  private final Map<SessionId, List<Written>> open = new HashMap<>();

  Revocations(Map<SessionId, LeaseSession> sessions, Writers writers, Outbox outbox) {
    this.sessions = sessions;
    this.writers = writers;
    this.outbox = outbox;
  }

  /** Revokes these rows, which are all that the state has. */
  void begin(List<Written> rows, long nowNanos) {
    open.clear();
    rows.forEach(row -> open.computeIfAbsent(row.session(), _ -> new ArrayList<>()).add(row));
    sessions.values().forEach(session -> clean(session.id, session.clean));
    recall(nowNanos);
  }

  /** To be repeated: a session may have been unresponsive, or a grant still in flight. */
  void recall(long nowNanos) {
    open.forEach(
        (id, rows) -> {
          LeaseSession session = sessions.get(id);
          if (session != null && !session.silent) {
            rows.forEach(row -> recall(session, row, nowNanos));
          }
        });
  }

  /** A lease that a later command has renewed was checked against the quota then. */
  private void recall(LeaseSession session, Written row, long nowNanos) {
    for (InodeId inode : row.inodes()) {
      if (writers.lastBy(session.id, inode) == row.sequence()) {
        outbox.recall(session, inode, AwaitRecall.Kind.SHARE, nowNanos);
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
