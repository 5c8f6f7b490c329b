package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import java.util.ArrayList;
import java.util.List;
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

  private record Last(InodeId inode, SessionId by, long atNanos, int handOvers) {
    boolean isRecent(long nowNanos) {
      return nowNanos - atNanos < APART_NANOS_MAX;
    }
  }

  /** A change has landed that was waited for: its inodes whose next is likely to be another's. */
  List<InodeId> changed(Entrant landed, long nowNanos) {
    List<InodeId> passedOn = new ArrayList<>();
    for (InodeId inode : landed.change().inodes()) {
      Last before = of(inode);
      int handOvers =
          before != null && !before.by.equals(landed.by()) && before.isRecent(nowNanos)
              ? Math.min(IN_A_ROW, before.handOvers + 1)
              : 0;
      last[place(inode)] = new Last(inode, landed.by(), nowNanos, handOvers);
      if (handOvers == IN_A_ROW) {
        passedOn.add(inode);
      }
    }
    return passedOn;
  }

  boolean changesHands(InodeId inode, long nowNanos) {
    Last known = of(inode);
    return known != null && known.handOvers > 0 && known.isRecent(nowNanos);
  }

  /** Somebody had a use for a write lease. */
  void changedAhead(InodeId inode) {
    if (of(inode) != null) {
      last[place(inode)] = null;
    }
  }

  private @Nullable Last of(InodeId inode) {
    Last there = last[place(inode)];
    return there != null && there.inode.equals(inode) ? there : null;
  }

  private static int place(InodeId inode) {
    return (int) inode.value() & (PLACES - 1); // ids are given one after the other
  }
}
