package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import java.util.Arrays;

/**
 * Tells whether another session may have changed an inode since a log index. Inodes are hashed to
 * 65,536 slots. Each has the index of its newest change, the session that made it, and the index of
 * the newest change by any other session. A collision may cost a lease, but never coherence. Not
 * thread-safe.
 */
final class RecentChanges {
  private static final int SLOTS = 1 << 16;
  private static final long NO_SESSION = -1;

  private final long[] newest = new long[SLOTS];
  private final long[] changer = new long[SLOTS];
  private final long[] newestOfOthers = new long[SLOTS];

  /**
   * Every inode counts as changed up to an index.
   *
   * @param index of the last log entry before this term
   */
  RecentChanges(long index) {
    Arrays.fill(newest, index);
    Arrays.fill(changer, NO_SESSION);
    Arrays.fill(newestOfOthers, index);
  }

  /** A change was applied; calls come in the order of the log. */
  void changed(InodeId inode, SessionId by, long index) {
    int slot = slot(inode);
    if (changer[slot] != by.value()) {
      newestOfOthers[slot] = newest[slot];
      changer[slot] = by.value();
    }
    newest[slot] = index;
  }

  /** Whether no other session has changed the inode after that index. */
  boolean isUnchanged(InodeId inode, SessionId session, long index) {
    int slot = slot(inode);
    long others = changer[slot] == session.value() ? newestOfOthers[slot] : newest[slot];
    return others <= index;
  }

  private static int slot(InodeId inode) {
    return (int) inode.value() & (SLOTS - 1); // IDs are consecutive
  }
}
