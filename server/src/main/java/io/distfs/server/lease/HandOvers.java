package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import org.jspecify.annotations.Nullable;

/**
 * Tells which inodes change hands after each single change: a lease of such a one would only be in
 * the way of the next to come. Inodes are spread by hash; two that share a place are not found out.
 * Not thread-safe.
 */
final class HandOvers {
  /** After so many in a row the next is expected. */
  private static final int IN_A_ROW = 4;

  /** Between changes that are further apart a recall does not count. */
  private static final long APART_NANOS_MAX = 250_000_000L;

  private static final int PLACES = 1 << 12;

  private final @Nullable Last[] last = new Last[PLACES];

  private record Last(InodeId inode, SessionId by, long atNanos, int handOvers) {}

  /** A change has landed that was waited for. */
  void changed(InodeId inode, SessionId by, long nowNanos) {
    Last before = of(inode);
    int handOvers =
        before != null && !before.by.equals(by) && nowNanos - before.atNanos < APART_NANOS_MAX
            ? Math.min(IN_A_ROW, before.handOvers + 1)
            : 0;
    last[place(inode)] = new Last(inode, by, nowNanos, handOvers);
  }

  /** Somebody had a use for a write lease. */
  void changedAhead(InodeId inode) {
    if (of(inode) != null) {
      last[place(inode)] = null;
    }
  }

  /** Whether the next change is likely to be another's. */
  boolean isPassedOn(InodeId inode) {
    Last known = of(inode);
    return known != null && known.handOvers == IN_A_ROW;
  }

  private @Nullable Last of(InodeId inode) {
    Last there = last[place(inode)];
    return there != null && there.inode.equals(inode) ? there : null;
  }

  private static int place(InodeId inode) {
    return (int) inode.value() & (PLACES - 1); // ids are given one after the other
  }
}
