package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLease.Wanted;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.AwaitRecall.Recall;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Issues the recalls of one term, and tracks the sessions with unsent ones. Not thread-safe. */
final class RecallOutbox {
  private final LeaseSessions sessions;
  private final Set<SessionId> due = new LinkedHashSet<>();
  private long count;

  RecallOutbox(LeaseSessions sessions) {
    this.sessions = sessions;
  }

  /** Skips a session that is not live: the request that waits for it repeats this call. */
  void recall(SessionId id, InodeId inode, AwaitRecall.Kind kind, long nowNanos) {
    recall(id, new Wanted(inode, false), kind, nowNanos);
  }

  private void recall(SessionId id, Wanted wanted, AwaitRecall.Kind kind, long nowNanos) {
    LeaseSession session = sessions.live(id);
    if (session != null && !session.recalls.covers(wanted.inode(), kind)) {
      session.recalls.open(
          new Recall(nextNumber(), wanted.inode(), kind, wanted.losesName()), nowNanos);
      due.add(id);
    }
  }

  /** Recalls as little as a change needs. */
  void recallForChange(SessionId id, Wanted wanted, boolean changesContent, long nowNanos) {
    AwaitRecall.Kind kind =
        changesContent ? AwaitRecall.Kind.DROP : AwaitRecall.Kind.DROP_ATTRIBUTES;
    recall(id, wanted, kind, nowNanos);
  }

  /** The term in the high bits keeps the numbers of different leaders apart. */
  private long nextNumber() {
    return ((sessions.term() << Integer.SIZE) | (++count & 0xFFFF_FFFFL)) & Long.MAX_VALUE;
  }

  /** Makes the recalls due again that have had no response for a while. */
  void tick(long nowNanos) {
    for (LeaseSession session : sessions.all()) {
      session.recalls.tick(nowNanos);
      if (session.recalls.hasUnsent()) {
        due.add(session.id);
      }
    }
  }

  /** A session has no lease left to release. */
  void cancel(LeaseSession session) {
    session.recalls.clear();
    due.remove(session.id);
  }

  boolean hasOpen(SessionId id) {
    LeaseSession session = sessions.get(id);
    return session != null && !session.recalls.isEmpty();
  }

  long count() {
    return count;
  }

  /** The sessions with unsent recalls. */
  List<SessionId> due() {
    return List.copyOf(due);
  }

  /** Takes the recalls for one message to a session. */
  List<Recall> send(SessionId id, long nowNanos) {
    LeaseSession session = sessions.get(id);
    List<Recall> sent = session == null ? List.of() : session.recalls.send(nowNanos);
    if (session == null || !session.recalls.hasUnsent()) {
      due.remove(id);
    }
    return session == null || session.takesRecallReasons
        ? sent
        : sent.stream().map(one -> new Recall(one.number(), one.inode(), one.kind())).toList();
  }
}
