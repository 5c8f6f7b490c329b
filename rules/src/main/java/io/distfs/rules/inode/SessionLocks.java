package io.distfs.rules.inode;

import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.HeldLock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The locks of an inode that only one session locks, with the state machine's rules. Immutable.
 *
 * @param locks kept in the order of their rows, so that both report the same conflict
 */
public record SessionLocks(SessionId session, List<FileLock> locks) {
  private static final Comparator<FileLock> ROW_ORDER =
      Comparator.comparing(FileLock::kind)
          .thenComparing(FileLock::owner, Long::compareUnsigned)
          .thenComparingLong(FileLock::start);

  public SessionLocks {
    locks = locks.stream().sorted(ROW_ORDER).toList();
  }

  /** The conflicting lock that begins first, or null. */
  public @Nullable HeldLock conflict(FileLock wanted) {
    return locks.stream()
        .map(lock -> new HeldLock(session, lock))
        .filter(held -> held.conflictsWith(session, wanted))
        .min(Comparator.comparingLong(held -> held.lock().start()))
        .orElse(null);
  }

  /** The locks after a request. A denied conversion of a whole-file lock releases that lock. */
  public SessionLocks after(FileLock request, boolean granted) {
    boolean whole = request.kind() == FileLock.Kind.FLOCK;
    if (!granted) {
      return whole ? after(request.unlocked(), true) : this;
    }
    List<FileLock> own = new ArrayList<>();
    List<FileLock> after = new ArrayList<>();
    for (FileLock lock : locks) {
      (lock.kind() == request.kind() && lock.owner() == request.owner() ? own : after).add(lock);
    }
    if (whole && !own.isEmpty() && own.getFirst().mode() == request.mode()) {
      return this;
    }
    after.addAll(LockRanges.after(own, request));
    return new SessionLocks(session, after);
  }
}
