package io.distfs.client.namespace;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.clock.ClientClock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Decides when write leases are worth claiming: not soon after a claim that was in vain, and for a
 * whole directory only when the listing order predicts nothing. Thread-safe.
 */
final class ClaimPolicy {
  /** Four start a run; two more show that its claims have missed. */
  private static final int UNPREDICTED_MIN = 6;

  /** A slower program would leave most leases of a directory to expire. */
  private static final long GAP_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

  /** An estimate of how many claimed inodes cost as much as one synchronous change. */
  private static final int INODES_PER_CHANGE = 64;

  /** What is claimed. Each backs off alone: other mounts may use a directory but not its files. */
  enum Scope {
    REMOVED_FILES(1),
    PARENTS(1),
    UPDATED_FILES(1),
    WHOLE_DIRECTORY(60);

    private final long backoffNanos;

    Scope(int backoffSeconds) {
      this.backoffNanos = TimeUnit.SECONDS.toNanos(backoffSeconds);
    }
  }

  private final ClientClock clock;
  private final Map<Scope, Long> failedNanos = new ConcurrentHashMap<>();
  private final ReentrantLock lock = Scheduler.current().newLock();

  /** The latest changes, while all were in one directory and without a lease. */
  @GuardedBy("lock")
  private final Set<InodeId> unpredicted = new HashSet<>();

  @GuardedBy("lock")
  private @Nullable InodeId lastDirectory;

  @GuardedBy("lock")
  private long lastNanos;

  /** Of the last claim of a directory. */
  @GuardedBy("lock")
  private Set<InodeId> unused = new HashSet<>();

  @GuardedBy("lock")
  private int usesOwed;

  ClaimPolicy(ClientClock clock) {
    this.clock = clock;
  }

  boolean allows(Scope scope) {
    Long failed = failedNanos.get(scope);
    return failed == null || clock.nanos() - failed >= scope.backoffNanos;
  }

  void failed(Scope scope) {
    failedNanos.put(scope, clock.nanos());
  }

  /** A change has found its lease. */
  void hit(InodeId inode) {
    lock.lock();
    try {
      if (!unpredicted.contains(inode)) { // else its previous change has brought the lease
        unpredicted.clear();
      }
      if (unused.remove(inode) && --usesOwed == 0) {
        failedNanos.remove(Scope.WHOLE_DIRECTORY);
        unused = new HashSet<>();
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * A change has no lease. Returns whether to claim the whole directory, which counts as in vain
   * until enough of it is used.
   */
  boolean miss(InodeId directory, InodeId inode) {
    lock.lock();
    try {
      long now = clock.nanos();
      if (!directory.equals(lastDirectory) || now - lastNanos > GAP_NANOS_MAX) {
        unpredicted.clear();
      }
      lastDirectory = directory;
      lastNanos = now;
      unused.remove(inode);
      unpredicted.add(inode);
      if (unpredicted.size() < UNPREDICTED_MIN) {
        return false;
      }
      unpredicted.clear();
      if (!allows(Scope.WHOLE_DIRECTORY)) {
        return false;
      }
      failed(Scope.WHOLE_DIRECTORY);
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** These entries of a directory were claimed. */
  void claimed(Collection<InodeId> entries) {
    lock.lock();
    try {
      unused = new HashSet<>(entries);
      usesOwed = Math.ceilDiv(entries.size(), INODES_PER_CHANGE);
    } finally {
      lock.unlock();
    }
  }
}
