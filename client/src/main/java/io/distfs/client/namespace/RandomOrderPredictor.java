package io.distfs.client.namespace;

import io.distfs.shared.id.InodeId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Detects a program that changes the files of one directory in an order that the listing does not
 * predict, so that only a claim of all of them helps. Pure; not thread-safe.
 */
final class RandomOrderPredictor {
  /** Four start a run; two more show that its claims have missed. */
  private static final int UNPREDICTED_MIN = 6;

  /** A slower program would leave most leases of a directory to expire. */
  private static final long GAP_NANOS_MAX = Duration.ofMillis(250).toNanos();

  /** An estimate of how many claimed inodes cost as much as one synchronous change. */
  private static final int INODES_PER_CHANGE = 64;

  private final ClaimBackoff backoff = new ClaimBackoff(Duration.ofMinutes(1));

  /** The latest changes, while all were in one directory and without a lease. */
  private final Set<InodeId> unpredicted = new HashSet<>();

  private @Nullable InodeId lastDirectory;
  private long lastNanos;

  /** Of the last claim. */
  private Set<InodeId> unused = new HashSet<>();

  private int usesOwed;

  /** A change has found its lease. */
  void hit(InodeId inode) {
    if (!unpredicted.contains(inode)) { // else its previous change has brought the lease
      unpredicted.clear();
    }
    if (unused.remove(inode) && --usesOwed == 0) {
      backoff.cancel();
      unused = new HashSet<>();
    }
  }

  /**
   * A change has no lease. Returns whether to claim the whole directory, which counts as in vain
   * until enough of it is used.
   */
  boolean miss(InodeId directory, InodeId inode, long nowNanos) {
    if (!directory.equals(lastDirectory) || nowNanos - lastNanos > GAP_NANOS_MAX) {
      unpredicted.clear();
    }
    lastDirectory = directory;
    lastNanos = nowNanos;
    unused.remove(inode);
    unpredicted.add(inode);
    if (unpredicted.size() < UNPREDICTED_MIN) {
      return false;
    }
    unpredicted.clear();
    if (!backoff.allows(nowNanos)) {
      return false;
    }
    backoff.start(nowNanos);
    return true;
  }

  /** These files of a directory were claimed. */
  void claimed(List<InodeId> files) {
    unused = new HashSet<>(files);
    usesOwed = Math.ceilDiv(files.size(), INODES_PER_CHANGE);
  }
}
