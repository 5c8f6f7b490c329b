package io.distfs.shared.message;

import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.SessionId;

/** A granted lock and the session it was granted to; it ends with that session. Immutable. */
public record HeldLock(SessionId session, FileLock lock) {
  /** Whether it keeps a session from getting the lock that it wants. */
  public boolean conflictsWith(SessionId other, FileLock wish) {
    boolean own = session.equals(other) && lock.owner() == wish.owner();
    boolean overlap = lock.end() >= wish.start() && lock.start() <= wish.end();
    boolean alone =
        lock.mode() == FileLock.Mode.EXCLUSIVE || wish.mode() == FileLock.Mode.EXCLUSIVE;
    boolean unlock = wish.mode() == FileLock.Mode.UNLOCK;
    return lock.kind() == wish.kind() && !own && overlap && alone && !unlock;
  }
}
