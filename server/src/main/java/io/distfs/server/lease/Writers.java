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
 * Which sessions may have changed an inode without the servers having heard of it: those that
 * touched it, until they say that they have given that up, or answer when they are asked. Not
 * thread-safe.
 */
final class Writers {
  /** Of each inode the last command of each session that touched it. */
  private final Map<InodeId, Map<SessionId, Long>> last = new HashMap<>();

  /** What each session touched by which command, in order. */
  private final Map<SessionId, Queue<Touched>> bySession = new HashMap<>();

  private record Touched(long sequence, List<InodeId> inodes) {}

  boolean isEmpty() {
    return last.isEmpty();
  }

  /** Those that have not said yet that they change nothing any more. */
  Set<SessionId> sessions() {
    return Ordered.copyOf(bySession.keySet());
  }

  /** A command of a session touched inodes, and it may go on changing them. */
  void touched(SessionId by, long sequence, List<InodeId> inodes) {
    if (inodes.isEmpty()) {
      return;
    }
    bySession.computeIfAbsent(by, _ -> new ArrayDeque<>()).add(new Touched(sequence, inodes));
    for (InodeId inode : inodes) {
      Long _ = last.computeIfAbsent(inode, _ -> new HashMap<>(2)).merge(by, sequence, Math::max);
    }
  }

  /** A session changes nothing any more that only its commands up to this one touched. */
  void clean(SessionId by, long upTo) {
    Queue<Touched> commands = bySession.get(by);
    while (commands != null && !commands.isEmpty() && commands.peek().sequence() <= upTo) {
      for (InodeId inode : commands.remove().inodes()) {
        if (lastBy(by, inode) <= upTo) {
          gaveUp(by, inode);
        }
      }
    }
    if (commands != null && commands.isEmpty()) {
      bySession.remove(by);
    }
  }

  /** All that a session had changed here is committed, and it changes it no more. */
  void gaveUp(SessionId by, InodeId inode) {
    Map<SessionId, Long> sessions = last.get(inode);
    if (sessions != null && sessions.remove(by) != null && sessions.isEmpty()) {
      last.remove(inode);
    }
  }

  /**
   * The last command of a session that touched an inode; 0 if it has given that up, or none did.
   */
  long lastBy(SessionId session, InodeId inode) {
    return last.getOrDefault(inode, Map.of()).getOrDefault(session, 0L);
  }

  /** All other sessions that may have changed an inode. A new leader may know of several. */
  List<SessionId> others(SessionId but, InodeId inode) {
    return other(but, inode) == null
        ? List.of()
        : last.getOrDefault(inode, Map.of()).keySet().stream()
            .filter(one -> !one.equals(but))
            .toList();
  }

  /** Somebody else who may have changed an inode, or null. */
  @Nullable SessionId other(SessionId but, InodeId inode) {
    for (SessionId session : last.getOrDefault(inode, Map.of()).keySet()) {
      if (!session.equals(but)) {
        return session;
      }
    }
    return null;
  }
}
