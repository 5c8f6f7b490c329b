package io.distfs.client.namespace;

import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Predicts how many inodes a program will change in place, such as {@code chmod -R} or a copy over
 * a tree. Unlike a removal it may skip most files, so the size of a claim follows the use of the
 * previous one. Pure; not thread-safe.
 */
final class UpdatePredictor {
  /** A pause this long ends a run. */
  private static final long GAP_NANOS_MAX = Duration.ofSeconds(1).toNanos();

  /** Distinct inodes that make a run. A database and its journals are fewer. */
  private static final int RUN_MIN = 4;

  private static final int WINDOW_MIN = 16;
  private static final int GROWTH = 4;

  private final ClaimBackoff backoff = new ClaimBackoff(Duration.ofSeconds(1));
  private final Set<InodeId> firstOfRun = new HashSet<>();

  /** Inodes of the last claim that have not been changed yet. */
  private final Set<InodeId> unused = new HashSet<>();

  private int usedCount;
  private boolean hasRecalled;
  private boolean changesDirectories;
  private long lastNanos;

  /** The inodes to claim, of those that follow in the listings. */
  record Window(int count, boolean includesDirectories) {}

  /** A change has found its lease. */
  void hit(InodeId inode, long nowNanos) {
    if (unused.remove(inode)) {
      usedCount++;
      lastNanos = nowNanos;
    }
  }

  /** A change has no lease. Returns whether it is part of a run. */
  boolean miss(InodeId inode, FileType type, long nowNanos) {
    if (nowNanos - lastNanos > GAP_NANOS_MAX) {
      firstOfRun.clear();
      usedCount = 0;
      changesDirectories = false;
    } else if (hasRecalled && usedCount <= 1) {
      // At most the inode that caused the claim was changed: other mounts lost the rest in vain.
      backoff.start(nowNanos);
    }
    hasRecalled = false;
    lastNanos = nowNanos;
    changesDirectories |= type == FileType.DIRECTORY;
    if (firstOfRun.size() < RUN_MIN) {
      firstOfRun.add(inode);
    }
    return firstOfRun.size() == RUN_MIN;
  }

  boolean allowsClaim(long nowNanos) {
    return backoff.allows(nowNanos);
  }

  /** Sizes the next claim, and restarts the count of used leases. */
  Window beginClaim() {
    int count = Math.min(WINDOW_MIN + GROWTH * usedCount, Mutation.Claim.INODES_MAX);
    usedCount = 0;
    return new Window(count, changesDirectories);
  }

  /** These inodes are being claimed. */
  void claiming(List<InodeId> inodes) {
    unused.clear();
    unused.addAll(inodes);
  }

  /** The claim has asked other mounts to give up cached inodes. */
  void recalled() {
    hasRecalled = true;
  }

  /** The claim brought no lease. */
  void refused(long nowNanos) {
    backoff.start(nowNanos);
  }

  /** The wait for a claim is no gap in the run. */
  void endClaim(long nowNanos) {
    lastNanos = nowNanos;
  }
}
