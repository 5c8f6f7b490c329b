package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.runtime.Ordered;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The write leases: which sessions may have dirty changes of an inode. A lease lasts until its
 * session responds to a recall, or reports the command that brought it as clean. Not thread-safe.
 */
final class Writers {
  /** For each inode and session, the last command that brought a write lease. */
  private final Map<InodeId, Map<SessionId, Long>> last = new HashMap<>();

  /** The leases of each session by command, in order. */
  private final Map<SessionId, Queue<Grant>> bySession = new HashMap<>();

  private record Grant(long sequence, List<InodeId> inodes) {}

  boolean isEmpty() {
    return last.isEmpty();
  }

  /** The sessions with a command that they have not yet reported as clean. */
  Set<SessionId> sessions() {
    return Ordered.copyOf(bySession.keySet());
  }

  /** A command has brought its session write leases on these inodes. */
  void add(SessionId by, long sequence, List<InodeId> inodes) {
    if (inodes.isEmpty()) {
      return;
    }
    bySession.computeIfAbsent(by, _ -> new ArrayDeque<>()).add(new Grant(sequence, inodes));
    for (InodeId inode : inodes) {
      Long _ = last.computeIfAbsent(inode, _ -> new HashMap<>(2)).merge(by, sequence, Math::max);
    }
  }

  /** Removes a session's leases, except those that a later command has renewed. */
  void clean(SessionId by, long upTo) {
    Queue<Grant> commands = bySession.get(by);
    while (commands != null && !commands.isEmpty() && commands.peek().sequence() <= upTo) {
      for (InodeId inode : commands.remove().inodes()) {
        if (lastBy(by, inode) <= upTo) {
          remove(by, inode);
        }
      }
    }
    if (commands != null && commands.isEmpty()) {
      bySession.remove(by);
    }
  }

  void remove(SessionId by, InodeId inode) {
    Map<SessionId, Long> sessions = last.get(inode);
    if (sessions != null && sessions.remove(by) != null && sessions.isEmpty()) {
      last.remove(inode);
    }
  }

  boolean has(SessionId session, InodeId inode) {
    return lastBy(session, inode) != 0;
  }

  /** The last command that brought a session a write lease on an inode; 0 if it has none. */
  long lastBy(SessionId session, InodeId inode) {
    return last.getOrDefault(inode, Map.of()).getOrDefault(session, 0L);
  }

  /** All other sessions with a write lease on an inode. A new leader may know of several. */
  List<SessionId> others(SessionId but, InodeId inode) {
    return other(but, inode) == null
        ? List.of()
        : last.getOrDefault(inode, Map.of()).keySet().stream()
            .filter(one -> !one.equals(but))
            .toList();
  }

  /** One of {@link #others}, or null. */
  @Nullable SessionId other(SessionId but, InodeId inode) {
    for (SessionId session : last.getOrDefault(inode, Map.of()).keySet()) {
      if (!session.equals(but)) {
        return session;
      }
    }
    return null;
  }
}
