package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitRecall.Recall;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Until when kernels may cache dentries of inodes whose leases their mounts have released. An
 * unlink or rename recalls them once, and waits for the timeout of those that remain. Not
 * thread-safe.
 */
final class CachedDentries {
  private final Map<InodeId, Map<SessionId, Report>> reports = new HashMap<>();

  private record Report(long untilNanos, boolean isRecalled) {}

  /** A response covers all of the session's dentries of the inode, and so replaces earlier ones. */
  void reported(SessionId session, Recall recall, long untilNanos) {
    reports
        .computeIfAbsent(recall.inode(), _ -> new HashMap<>())
        .put(session, new Report(untilNanos, recall.losesName()));
  }

  /** How long another session's kernel may still cache a dentry of the inode; 0 if none does. */
  long leftNanos(SessionId session, InodeId inode, long nowNanos) {
    long longest = 0;
    for (Map.Entry<SessionId, Report> one : reports.getOrDefault(inode, Map.of()).entrySet()) {
      if (!one.getKey().equals(session)) {
        longest = Math.max(longest, one.getValue().untilNanos - nowNanos);
      }
    }
    return longest;
  }

  /** The other sessions that may cache a dentry of the inode, and have not heard of a removal. */
  List<SessionId> unrecalled(SessionId session, InodeId inode, long nowNanos) {
    return reports.getOrDefault(inode, Map.of()).entrySet().stream()
        .filter(one -> !one.getValue().isRecalled && one.getValue().untilNanos - nowNanos > 0)
        .map(Map.Entry::getKey)
        .filter(other -> !other.equals(session))
        .toList();
  }

  void tick(long nowNanos) {
    reports
        .values()
        .removeIf(
            sessions -> {
              sessions.values().removeIf(report -> report.untilNanos - nowNanos <= 0);
              return sessions.isEmpty();
            });
  }
}
