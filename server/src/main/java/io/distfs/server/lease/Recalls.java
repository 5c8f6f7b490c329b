package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.AwaitRecall.Recall;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Leases that one session was asked to give back, and has not. Not thread-safe. */
final class Recalls {
  /** The question may have been lost, or the answer: then it is asked again. */
  private static final long REPEAT_NANOS = 1_000_000_000L;

  /** In the order in which they were asked for. */
  private final Map<InodeId, Open> byInode = new LinkedHashMap<>();

  private final Map<Long, Open> byNumber = new HashMap<>();
  private final Queue<Open> unsent = new ArrayDeque<>();

  private static final class Open {
    final Recall recall;
    final long sinceNanos;

    /** When it was last sent; null while it waits for that. */
    @Nullable Long sentNanos;

    Open(Recall recall, long sinceNanos) {
      this.recall = recall;
      this.sinceNanos = sinceNanos;
    }
  }

  boolean isAsked(InodeId inode) {
    return byInode.containsKey(inode);
  }

  int size() {
    return byInode.size();
  }

  boolean isEmpty() {
    return byInode.isEmpty();
  }

  /** Whether as much was asked for already. */
  boolean covers(InodeId inode, AwaitRecall.Kind kind) {
    Open known = byInode.get(inode);
    return known != null && known.recall.kind().compareTo(kind) >= 0;
  }

  /** Asks for a lease; what was asked before of the same inode is no more. */
  void ask(Recall recall, long nowNanos) {
    Open one = new Open(recall, nowNanos);
    Open before = byInode.put(recall.inode(), one);
    if (before != null) {
      byNumber.remove(before.recall.number());
      unsent.remove(before);
    }
    byNumber.put(recall.number(), one);
    unsent.add(one);
  }

  boolean hasUnsent() {
    return !unsent.isEmpty();
  }

  /** What is to be sent now. */
  List<Recall> send(long nowNanos) {
    List<Recall> sent = new ArrayList<>();
    while (!unsent.isEmpty() && sent.size() < AwaitRecall.RECALLS_MAX) {
      Open one = unsent.remove();
      one.sentNanos = nowNanos;
      sent.add(one.recall);
    }
    return sent;
  }

  /** What was sent and not answered for a while is to be sent again. */
  void tick(long nowNanos) {
    for (Open one : byInode.values()) {
      Long sent = one.sentNanos;
      if (sent != null && nowNanos - sent >= REPEAT_NANOS) {
        one.sentNanos = null;
        unsent.add(one);
      }
    }
  }

  /** One was given back: the recall, or null if there is none of this number. */
  @Nullable Recall done(long number) {
    Open one = byNumber.remove(number);
    if (one == null) {
      return null;
    }
    byInode.remove(one.recall.inode());
    if (one.sentNanos == null) {
      unsent.remove(one); // it was to be sent again
    }
    return one.recall;
  }

  /** Withdraws the recall of an inode; a late response to it is ignored. */
  void withdraw(InodeId inode) {
    Open one = byInode.get(inode);
    if (one != null) {
      var _ = done(one.recall.number());
    }
  }

  /** The session has nothing left to give back. */
  void clear() {
    byInode.clear();
    byNumber.clear();
    unsent.clear();
  }

  /** How long the oldest has been open. */
  long owedNanos(long nowNanos) {
    return byInode.isEmpty() ? 0 : nowNanos - byInode.values().iterator().next().sinceNanos;
  }
}
