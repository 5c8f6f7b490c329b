package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds directories that several sessions change in turn: there a lease costs more than it brings,
 * since each one is taken back at once. Not thread-safe.
 */
final class ChangesOfHands {
  private static final int MANY = 4;
  private static final long WINDOW_NANOS = 1_000_000_000L;
  private static final long REST_NANOS = 10_000_000_000L;

  /** Greatest number remembered; of others nothing is found out for the time being. */
  private static final int INODES_MAX = 1 << 16;

  private final Map<InodeId, Turns> turns = new HashMap<>();

  private static final class Turns {
    SessionId last = SessionId.SYSTEM;
    long sinceNanos;
    int count;
    boolean rests;
  }

  /** A session changes names in a directory. */
  void note(InodeId inode, SessionId by, long nowNanos) {
    Turns known = turns.get(inode);
    if (known == null) {
      if (turns.size() >= INODES_MAX) {
        return;
      }
      known = new Turns();
      known.last = by;
      known.sinceNanos = nowNanos;
      turns.put(inode, known);
    }
    if (!known.rests && nowNanos - known.sinceNanos > WINDOW_NANOS) {
      known.sinceNanos = nowNanos;
      known.count = 0;
    }
    known.count += known.last.equals(by) ? 0 : 1;
    known.last = by;
    if (!known.rests && known.count >= MANY) {
      known.rests = true;
      known.sinceNanos = nowNanos;
    }
  }

  /** Whether the inode brings no leases for now. */
  boolean isRestless(InodeId inode) {
    Turns known = turns.get(inode);
    return known != null && known.rests;
  }

  void tick(long nowNanos) {
    turns
        .values()
        .removeIf(known -> nowNanos - known.sinceNanos > (known.rests ? REST_NANOS : WINDOW_NANOS));
  }
}
