package io.distfs.rules.lock;

import io.distfs.rules.lock.LockWait.Owner;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.message.HeldLock;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Which owner waits for whose record lock, over all sessions and inodes, to find circles of them.
 * flock(2) has no such thing, as on Linux. Guarded by its {@link LockQueue}'s caller.
 *
 * <p>As on Linux, a wait is for one lock at a time, and is looked at again when another one takes
 * its place. Following all locks in the way instead would cost their number at each step.
 */
final class WaitGraph<T> {
  /** Most waits one search follows; a longer circle is not found. Linux gives up after 10. */
  private static final int FOLLOWED_MAX = 256;

  private final Map<Owner, Set<LockWait<T>>> byOwner = new HashMap<>();

  void add(LockWait<T> wait) {
    if (wait.lock.kind() == FileLock.Kind.RECORD) {
      byOwner.computeIfAbsent(wait.owner(), _ -> new LinkedHashSet<>()).add(wait);
    }
  }

  void remove(LockWait<T> wait) {
    byOwner.computeIfPresent(
        wait.owner(),
        (_, waits) -> {
          waits.remove(wait);
          return waits.isEmpty() ? null : waits;
        });
  }

  void clear() {
    byOwner.clear();
  }

  /** Whether who is in the way of this wait waits, through others or not, for its owner. */
  boolean isInCircle(LockWait<T> wait) {
    HeldLock first = wait.blocker;
    if (first == null || wait.lock.kind() != FileLock.Kind.RECORD) {
      return false;
    }
    Set<Owner> seen = new HashSet<>();
    ArrayDeque<Owner> next = new ArrayDeque<>();
    next.add(Owner.of(first));
    int followed = 0;
    for (Owner owner = next.poll(); owner != null; owner = next.poll()) {
      if (owner.equals(wait.owner())) {
        return true;
      }
      if (!seen.add(owner)) {
        continue;
      }
      for (LockWait<T> further : byOwner.getOrDefault(owner, Set.of())) {
        if (++followed > FOLLOWED_MAX) {
          return false;
        }
        if (further.blocker != null) {
          next.add(Owner.of(further.blocker));
        }
      }
    }
    return false;
  }
}
