package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import java.util.HashMap;
import java.util.Map;

/**
 * Until when kernels may cache dentries of inodes whose leases their mounts have released. A recall
 * cannot invalidate a dentry, so an unlink or rename waits for its timeout. Not thread-safe.
 */
final class CachedDentries {
  private final Map<InodeId, Map<SessionId, Long>> untilNanos = new HashMap<>();

  void add(SessionId session, InodeId inode, long until) {
    untilNanos
        .computeIfAbsent(inode, _ -> new HashMap<>())
        .merge(session, until, (known, more) -> more - known > 0 ? more : known);
  }

  /** How long another session's kernel may still cache a dentry of the inode; 0 if none does. */
  long leftNanos(SessionId session, InodeId inode, long nowNanos) {
    long longest = 0;
    for (Map.Entry<SessionId, Long> one : untilNanos.getOrDefault(inode, Map.of()).entrySet()) {
      if (!one.getKey().equals(session)) {
        longest = Math.max(longest, one.getValue() - nowNanos);
      }
    }
    return longest;
  }

  void tick(long nowNanos) {
    untilNanos
        .values()
        .removeIf(
            sessions -> {
              sessions.values().removeIf(until -> until - nowNanos <= 0);
              return sessions.isEmpty();
            });
  }
}
