package io.distfs.client.lock;

import io.distfs.client.content.Ranges;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.meta.MetaSession;
import io.distfs.shared.fs.FileLock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Who may hold locks on one inode under one session, and through which opens. Says rather too much
 * than too little: what it does not know of would stay locked until the session ends. Thread-safe.
 */
final class LockedFile {
  /** Whose locks they are, within the client. */
  record Owner(FileLock.Kind kind, long owner) {
    static Owner of(FileLock lock) {
      return new Owner(lock.kind(), lock.owner());
    }
  }

  /** The opens an owner has locked through. */
  private static final class Use {
    final Set<Long> handles = new HashSet<>();

    /** Those in the journal. A closed one stays there until the locks are released. */
    final Set<Long> recorded = new HashSet<>();

    /** What the owner was granted and has not released since. */
    final Ranges held = new Ranges();

    /** The part of {@link #held} that is exclusive. */
    final Ranges exclusive = new Ranges();

    /** Where the servers may have more than {@link #held}, after a request that timed out. */
    final Ranges doubtful = new Ranges();

    /** Counts the requests that have touched {@link #doubtful}. */
    long doubtVersion;

    /** Lock calls under way. */
    final List<FileLock> calls = new ArrayList<>();

    /** Lock calls begun, ever. */
    long begun;

    /** Whether {@link #held} is a guess. */
    boolean isInherited;

    boolean isInUse() {
      return !calls.isEmpty() || !held.isEmpty();
    }
  }

  private final ReentrantLock mutex = Scheduler.current().newLock();
  private final MetaSession session;
  private final InodeId inode;
  private final StateJournal journal;
  private final Map<Owner, Use> uses = new HashMap<>();
  private boolean inUse;

  LockedFile(MetaSession session, InodeId inode, StateJournal journal) {
    this.session = session;
    this.inode = inode;
    this.journal = journal;
  }

  /** The ranges are not recorded, so the owner counts as holding the whole file. */
  void inherit(StateRecord.LockOwner left) {
    mutex.lock();
    try {
      Use use = uses.computeIfAbsent(new Owner(left.kind(), left.owner()), _ -> new Use());
      use.handles.add(left.open());
      use.recorded.add(left.open());
      if (left.isInUse()) {
        use.isInherited = true;
        use.held.add(-1, Long.MAX_VALUE);
        use.exclusive.add(-1, Long.MAX_VALUE);
      }
      update();
    } finally {
      mutex.unlock();
    }
  }

  /** The locks are lost with their session. */
  void discard() {
    mutex.lock();
    try {
      uses.forEach(this::erase);
    } finally {
      mutex.unlock();
    }
  }

  private void record(Owner owner, Use use) {
    for (long open : use.recorded) {
      journal.put(
          new StateRecord.LockOwner(
              session.id(), inode, open, owner.kind, owner.owner, use.isInUse()));
    }
  }

  private void erase(Owner owner, Use use) {
    use.recorded.forEach(
        open -> journal.remove(StateRecord.LockOwner.key(open, owner.kind, owner.owner)));
    use.recorded.clear();
  }

  MetaSession session() {
    return session;
  }

  /** A lock is about to be asked for. */
  void begin(FileLock request, long handle) {
    Owner owner = Owner.of(request);
    mutex.lock();
    try {
      Use use = uses.computeIfAbsent(owner, _ -> new Use());
      use.handles.add(handle);
      use.calls.add(request);
      if (!use.doubtful.within(request.start() - 1, request.end()).isEmpty()) {
        use.doubtVersion++;
      }
      use.begun++;
      use.recorded.add(handle);
      record(owner, use);
      update();
    } finally {
      mutex.unlock();
    }
  }

  /** A lock was granted. */
  void granted(FileLock lock) {
    mutex.lock();
    try {
      Use use = uses.get(Owner.of(lock));
      if (use != null) {
        // Shifted down by one: the exclusive end of a lock to the end of the file would overflow.
        use.held.add(lock.start() - 1, lock.end());
        if (lock.mode() == FileLock.Mode.EXCLUSIVE) {
          use.exclusive.add(lock.start() - 1, lock.end());
        } else {
          use.exclusive.remove(lock.start() - 1, lock.end());
        }
      }
    } finally {
      mutex.unlock();
    }
  }

  /** The owner no longer relies on a range, whether or not the servers know that yet. */
  void unlocked(Owner owner, long start, long end) {
    mutex.lock();
    try {
      Use use = uses.get(owner);
      if (use != null) {
        use.held.remove(start - 1, end);
        use.exclusive.remove(start - 1, end);
        record(owner, use);
        update();
      }
    } finally {
      mutex.unlock();
    }
  }

  /** A request has timed out. Returns whether that is the owner's only doubt. */
  boolean doubt(FileLock request) {
    mutex.lock();
    try {
      Use use = uses.get(Owner.of(request));
      if (use == null) {
        return false;
      }
      boolean isFirst = use.doubtful.isEmpty();
      use.doubtful.add(request.start() - 1, request.end());
      use.doubtVersion++;
      return isFirst;
    } finally {
      mutex.unlock();
    }
  }

  /**
   * A request that makes one doubtful range what the owner believes it to be.
   *
   * @param version of the owner's doubts
   * @param mustWait whether a call of the owner is in flight, whose lock the request could undo
   */
  record Correction(FileLock request, long version, boolean mustWait) {}

  /** Null if the owner of that lock has no doubt left. */
  @Nullable Correction nextCorrection(FileLock like) {
    mutex.lock();
    try {
      Use use = uses.get(Owner.of(like));
      if (use == null) {
        return null;
      }
      // The servers cannot have more than an exclusive lock.
      use.exclusive
          .within(-1, Long.MAX_VALUE)
          .forEach(range -> use.doubtful.remove(range.from(), range.to()));
      if (use.doubtful.isEmpty()) {
        return null;
      }
      Ranges.Range doubt = use.doubtful.within(-1, Long.MAX_VALUE).getFirst();
      List<Ranges.Range> shared = use.held.within(doubt.from(), doubt.to());
      Ranges.Range range = shared.isEmpty() ? doubt : shared.getFirst();
      FileLock.Mode mode = shared.isEmpty() ? FileLock.Mode.UNLOCK : FileLock.Mode.SHARED;
      return new Correction(
          new FileLock(like.kind(), mode, range.from() + 1, range.to(), like.owner(), like.pid()),
          use.doubtVersion,
          use.calls.stream()
              .anyMatch(call -> call.start() <= range.to() && call.end() > range.from()));
    } finally {
      mutex.unlock();
    }
  }

  /** The servers have decided a correction. A later call may have raised the same doubt again. */
  void corrected(Correction done) {
    mutex.lock();
    try {
      Use use = uses.get(Owner.of(done.request));
      if (use != null && done.equals(nextCorrection(done.request))) {
        use.doubtful.remove(done.request.start() - 1, done.request.end());
      }
    } finally {
      mutex.unlock();
    }
  }

  /** Whether an owner holds a lock, or is acquiring one. */
  boolean isInUse() {
    mutex.lock();
    try {
      return inUse;
    } finally {
      mutex.unlock();
    }
  }

  private void update() {
    boolean before = inUse;
    inUse = uses.values().stream().anyMatch(Use::isInUse);
    if (inUse && !before) {
      session.noteLocks();
    } else if (before && !inUse) {
      session.noteLocksReleased();
    }
  }

  /** What was begun has ended, one way or the other. */
  void end(FileLock request) {
    Owner owner = Owner.of(request);
    mutex.lock();
    try {
      Use use = uses.get(owner);
      if (use != null) {
        use.calls.remove(request);
        record(owner, use);
        update();
      }
    } finally {
      mutex.unlock();
    }
  }

  boolean mayHoldRangeEndingAt(Owner owner, long last) {
    mutex.lock();
    try {
      Use use = uses.get(owner);
      return use != null
          && use.held.within(last - 1, last + 1).stream()
              .anyMatch(range -> range.to() == last || use.isInherited);
    } finally {
      mutex.unlock();
    }
  }

  boolean knows(Owner owner) {
    mutex.lock();
    try {
      return uses.containsKey(owner);
    } finally {
      mutex.unlock();
    }
  }

  /** A mark for {@link #forget}; -1 if the owner is not known. */
  long begun(Owner owner) {
    mutex.lock();
    try {
      Use use = uses.get(owner);
      return use == null ? -1 : use.begun;
    } finally {
      mutex.unlock();
    }
  }

  /** All of the owner's locks were given up, unless it has begun with others since the mark. */
  void forget(Owner owner, long mark) {
    mutex.lock();
    try {
      Use use = uses.get(owner);
      if (use != null && use.calls.isEmpty() && use.begun == mark) {
        uses.remove(owner);
        erase(owner, use);
        update();
      }
    } finally {
      mutex.unlock();
    }
  }

  /** Locks of the owner were given up: it is known no more if the opens it had are gone. */
  void forgetReleased(Owner owner) {
    mutex.lock();
    try {
      Use use = uses.get(owner);
      if (use != null && use.calls.isEmpty() && use.handles.isEmpty()) {
        uses.remove(owner);
        erase(owner, use);
        update();
      }
    } finally {
      mutex.unlock();
    }
  }

  /** An open is gone: the owners that locked through it and through no other. */
  List<Owner> released(long handle) {
    mutex.lock();
    try {
      return uses.entrySet().stream()
          .filter(use -> use.getValue().handles.remove(handle) && use.getValue().handles.isEmpty())
          .map(Map.Entry::getKey)
          .toList();
    } finally {
      mutex.unlock();
    }
  }

  boolean isEmpty() {
    mutex.lock();
    try {
      return uses.isEmpty();
    } finally {
      mutex.unlock();
    }
  }

  @Override
  public String toString() {
    mutex.lock();
    try {
      return uses.size() + " owners under session " + session.id();
    } finally {
      mutex.unlock();
    }
  }

  static @Nullable LockedFile unlessEmpty(LockedFile file) {
    return file.isEmpty() ? null : file;
  }
}
