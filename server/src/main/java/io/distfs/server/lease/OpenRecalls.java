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

/** The recalls that one session has not yet responded to. Not thread-safe. */
final class OpenRecalls {
  /** A recall or its response may have been lost, so the recall is repeated after this time. */
  private static final long REPEAT_NANOS = 1_000_000_000L;

  /** The oldest first. */
  private final Map<InodeId, Open> byInode = new LinkedHashMap<>();

  private final Map<Long, Open> byNumber = new HashMap<>();
  private final Queue<Open> unsent = new ArrayDeque<>();

  private static final class Open {
    final Recall recall;
    final long sinceNanos;

    /** When it was last sent; null while it is in {@link #unsent}. */
    @Nullable Long sentNanos;

    Open(Recall recall, long sinceNanos) {
      this.recall = recall;
      this.sinceNanos = sinceNanos;
    }
  }

  boolean isOpen(InodeId inode) {
    return byInode.containsKey(inode);
  }

  int size() {
    return byInode.size();
  }

  boolean isEmpty() {
    return byInode.isEmpty();
  }

  /** Whether an open recall of the inode demands at least as much. */
  boolean covers(InodeId inode, AwaitRecall.Kind kind) {
    Open known = byInode.get(inode);
    return known != null && known.recall.kind().compareTo(kind) >= 0;
  }

  /** Opens a recall, which replaces an earlier one of the same inode. */
  void open(Recall recall, long nowNanos) {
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

  /** Takes the recalls for one message. */
  List<Recall> send(long nowNanos) {
    List<Recall> sent = new ArrayList<>();
    while (!unsent.isEmpty() && sent.size() < AwaitRecall.RECALLS_MAX) {
      Open one = unsent.remove();
      one.sentNanos = nowNanos;
      sent.add(one.recall);
    }
    return sent;
  }

  void tick(long nowNanos) {
    for (Open one : byInode.values()) {
      Long sent = one.sentNanos;
      if (sent != null && nowNanos - sent >= REPEAT_NANOS) {
        one.sentNanos = null;
        unsent.add(one);
      }
    }
  }

  /** Closes a recall and returns it; null if none with this number is open. */
  @Nullable Recall close(long number) {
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
      var _ = close(one.recall.number());
    }
  }

  void clear() {
    byInode.clear();
    byNumber.clear();
    unsent.clear();
  }

  /** How long the oldest has been open; 0 if none is. */
  long oldestNanos(long nowNanos) {
    return byInode.isEmpty() ? 0 : nowNanos - byInode.values().iterator().next().sinceNanos;
  }
}
