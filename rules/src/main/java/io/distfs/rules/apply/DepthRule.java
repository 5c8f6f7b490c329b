package io.distfs.rules.apply;

import io.distfs.rules.inode.NewNode;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.UsageRow;
import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.SessionMode;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the depth of mkdir, since requests that climb to the root hold up all other changes. From
 * feature level 17. Confined to the thread that applies the log.
 *
 * <p>A mkdir that was written behind is never refused. Instead a mount nests at most {@link
 * NewNode#LEVELS_AHEAD_MAX} levels without waiting, and gets no write lease that near the limit.
 * Moves, clones and restores pass: the height of a tree is not stored, and what existed must be
 * able to come back.
 */
final class DepthRule {
  private static final int CACHED_MAX = 4096;

  /** Exact up to the limit, so that each level of a new chain costs one step. */
  private final Map<InodeId, Integer> depths = new HashMap<>();

  void directoryMoved() {
    depths.clear();
  }

  /** ENAMETOOLONG if a new directory lies too deep. */
  void check(Transition transition, Inode parent, Inode directory) {
    if (transition.level() < Level.SAFE_DEFAULTS || transition.isAcknowledged()) {
      return;
    }
    int depth = depth(transition, parent) + 1;
    if (depths.size() >= CACHED_MAX) {
      depths.clear();
    }
    depths.put(parent.id, depth - 1);
    if (depth + NewNode.LEVELS_AHEAD_MAX >= Limits.DEPTH_MAX
        && !Sessions.isIn(transition, SessionMode.RESTORING)) {
      Refusal.when(depth > Limits.DEPTH_MAX, Errno.ENAMETOOLONG);
      transition.withholdLease(parent);
      transition.withholdLease(directory);
    }
  }

  /** The root has 0. Counts only up to the limit. */
  private int depth(Transition transition, Inode directory) {
    int steps = 0;
    InodeId at = directory.id;
    for (; steps < Limits.DEPTH_MAX && !depths.containsKey(at); steps++) {
      InodeId parent = UsageRow.parent(transition.peek(at));
      if (parent == null) {
        return steps;
      }
      at = parent;
    }
    return Math.min(Limits.DEPTH_MAX, steps + depths.getOrDefault(at, 0));
  }
}
