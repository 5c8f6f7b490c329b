package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.AwaitRecall.Recall;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Numbers the recalls of one term, and knows who has yet to be told of some. Not thread-safe. */
final class Outbox {
  private final long term;
  private final Set<SessionId> due = new LinkedHashSet<>();
  private long lastRecall;

  Outbox(long term) {
    this.term = term;
  }

  /** A silent session is asked when it is heard again: whoever waits for it comes here again. */
  void recall(@Nullable LeaseSession session, InodeId inode, AwaitRecall.Kind kind, long nowNanos) {
    if (session != null && !session.silent && !session.recalls.covers(inode, kind)) {
      session.recalls.ask(new Recall(nextNumber(), inode, kind), nowNanos);
      due.add(session.id);
    }
  }

  /** Recalls as little as a change needs and the session understands. */
  void recallForChange(
      @Nullable LeaseSession session, InodeId inode, boolean changesContent, long nowNanos) {
    boolean sparesContent = !changesContent && session != null && session.takesContentLeases;
    AwaitRecall.Kind kind =
        sparesContent ? AwaitRecall.Kind.DROP_ATTRIBUTES : AwaitRecall.Kind.DROP;
    recall(session, inode, kind, nowNanos);
  }

  /** With the term in front no number is ever another leader's. */
  private long nextNumber() {
    return ((term << Integer.SIZE) | (++lastRecall & 0xFFFF_FFFFL)) & Long.MAX_VALUE;
  }

  /** What a session has not answered for a while is due again. */
  void tick(LeaseSession session, long nowNanos) {
    session.recalls.tick(nowNanos);
    if (session.recalls.hasUnsent()) {
      due.add(session.id);
    }
  }

  /** A session has nothing left to give back. */
  void cancel(LeaseSession session) {
    session.recalls.clear();
    due.remove(session.id);
  }

  long count() {
    return lastRecall;
  }

  List<SessionId> due() {
    return List.copyOf(due);
  }

  /**
   * What is to be sent to a session now.
   *
   * @param session null if it is over
   */
  List<Recall> send(SessionId id, @Nullable LeaseSession session, long nowNanos) {
    List<Recall> sent = session == null ? List.of() : session.recalls.send(nowNanos);
    if (session == null || !session.recalls.hasUnsent()) {
      due.remove(id);
    }
    return sent;
  }
}
