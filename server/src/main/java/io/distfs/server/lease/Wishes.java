package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import java.util.HashMap;
import java.util.Map;

/** Who waits for something of an inode, and is to come first for a while. Not thread-safe. */
final class Wishes {
  private final long keptNanos;
  private final Map<InodeId, Wish> all = new HashMap<>();

  private record Wish(SessionId session, long sinceNanos) {}

  /**
   * None yet.
   *
   * @param keptNanos who has not come by then is not waited for
   */
  Wishes(long keptNanos) {
    this.keptNanos = keptNanos;
  }

  void note(InodeId inode, SessionId by, long nowNanos) {
    all.put(inode, new Wish(by, nowNanos));
  }

  /** Whether somebody else is to come first. */
  boolean isOthers(InodeId inode, SessionId but) {
    Wish wish = all.get(inode);
    return wish != null && !wish.session().equals(but);
  }

  /** A session has what it may have waited for. */
  void fulfil(InodeId inode, SessionId by) {
    all.computeIfPresent(inode, (_, wish) -> wish.session().equals(by) ? null : wish);
  }

  void tick(long nowNanos) {
    all.values().removeIf(wish -> nowNanos - wish.sinceNanos() > keptNanos);
  }
}
