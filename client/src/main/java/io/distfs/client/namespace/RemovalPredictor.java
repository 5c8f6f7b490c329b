package io.distfs.client.namespace;

import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.time.Duration;
import java.util.HashSet;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Predicts how many inodes a run of unlinks or renames will reach. If the run removes directories
 * too, or continues in a sibling directory, it is walking a tree. Pure; not thread-safe.
 */
final class RemovalPredictor {
  /** Removals that follow each other more closely come from a program. */
  private static final long GAP_NANOS_MAX = Duration.ofMillis(250).toNanos();

  /** Removals that make a run. The files of a lock are fewer. */
  private static final int RUN_MIN = 4;

  /** A claim covers this multiple of the run so far. */
  private static final int GROWTH = 16;

  /** It covers at most this much time at the run's pace: an unused lease is released soon after. */
  private static final long HORIZON_NANOS = Duration.ofSeconds(2).toNanos();

  /** Of one walk, which keeps its inodes in memory. */
  private static final int COUNT_MAX = 8 * Mutation.Claim.INODES_MAX;

  // Separate, because other mounts may use a directory but not its files.
  private final ClaimBackoff files = new ClaimBackoff(Duration.ofSeconds(1));
  private final ClaimBackoff parents = new ClaimBackoff(Duration.ofSeconds(1));

  private final Set<InodeId> walked = new HashSet<>();
  private long runCount;
  private long runStartNanos;
  private long runNanos;
  private long lastNanos;
  private long claimsSinceNanos;
  private @Nullable InodeId lastParent;
  private @Nullable Position lastClaimed;

  private record Position(InodeId directory, InodeId parent) {
    boolean isSiblingOf(@Nullable Position other) {
      return other != null && parent.equals(other.parent) && !directory.equals(other.directory);
    }
  }

  /** A removal begins. Returns whether its parent's lease is worth claiming too. */
  boolean begin(InodeId parent, InodeId victim, FileType type, long nowNanos) {
    if (nowNanos - lastNanos > GAP_NANOS_MAX || walked.size() > Mutation.Claim.INODES_MAX) {
      runCount = 0;
      runStartNanos = nowNanos;
      lastClaimed = null;
      walked.clear();
    }
    runCount++;
    claimsSinceNanos = nowNanos;
    runNanos = nowNanos - runStartNanos;
    if (type == FileType.DIRECTORY) {
      walked.remove(victim);
      walked.add(parent);
    }
    // Within one directory the first change has brought its lease, if that was free.
    boolean wantsParent = !parent.equals(lastParent) && parents.allows(nowNanos);
    lastParent = parent;
    return wantsParent;
  }

  /**
   * An rmdir has failed in the mount. It shows the run's pace and direction, but brings no lease.
   */
  void failed(InodeId parent, InodeId directory, long nowNanos) {
    InodeId leased = lastParent;
    boolean _ = begin(parent, directory, FileType.DIRECTORY, nowNanos);
    lastParent = leased;
    end(nowNanos);
  }

  /**
   * The removal's claims are over. The wait for them is no gap in the run, and does not slow its
   * pace: small claims would otherwise keep the next ones small.
   */
  void end(long nowNanos) {
    runStartNanos += nowNanos - claimsSinceNanos;
    claimsSinceNanos = nowNanos;
    lastNanos = nowNanos;
  }

  /**
   * How many inodes to claim for a removal that lacks a lease, if any.
   *
   * @param isInBurst then even a single removal claims: a claim overtakes the dirty changes, and a
   *     synchronous removal would wait for them
   */
  OptionalInt claimCount(boolean isInBurst, long nowNanos) {
    if (!files.allows(nowNanos) || (runCount < RUN_MIN && !isInBurst)) {
      return OptionalInt.empty();
    }
    double growth = Math.min(GROWTH, (double) HORIZON_NANOS / Math.max(1, runNanos));
    return OptionalInt.of((int) Math.min(runCount * growth, COUNT_MAX));
  }

  /** A claim starts in this directory. */
  void claiming(InodeId directory, InodeId parent) {
    Position position = new Position(directory, parent);
    if (position.isSiblingOf(lastClaimed)) {
      walked.add(parent);
    }
    lastClaimed = position;
  }

  /** A claim did not bring the lease of the removed inode. */
  void victimRefused(long nowNanos) {
    files.start(nowNanos);
  }

  /** A claim did not bring the lease of its parent. */
  void parentRefused(long nowNanos) {
    parents.start(nowNanos);
  }

  boolean isTree() {
    return !walked.isEmpty();
  }

  /** Whether the run goes from one subdirectory of this directory to the next. */
  boolean isWalked(InodeId directory) {
    return walked.contains(directory);
  }
}
