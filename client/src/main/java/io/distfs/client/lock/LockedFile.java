package io.distfs.client.lock;

import io.distfs.client.content.Ranges;
import io.distfs.client.meta.MetaSession;
import io.distfs.shared.fs.FileLock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

    /** What the owner was granted and has not released since. */
    final Ranges held = new Ranges();

    /** Lock calls under way. */
    int busy;

    /** Lock calls begun, ever. */
    long begun;
  }

  private final MetaSession session;
  private final Map<Owner, Use> uses = new HashMap<>();
  private boolean inUse;

  LockedFile(MetaSession session) {
    this.session = session;
  }

  MetaSession session() {
    return session;
  }

  /** A lock is about to be asked for. */
  synchronized void begin(Owner owner, long handle) {
    Use use = uses.computeIfAbsent(owner, _ -> new Use());
    use.handles.add(handle);
    use.busy++;
    use.begun++;
    update();
  }

  /** A lock was granted. */
  synchronized void granted(FileLock lock) {
    Use use = uses.get(Owner.of(lock));
    if (use != null) {
      // Shifted down by one: the exclusive end of a lock to the end of the file would overflow.
      use.held.add(lock.start() - 1, lock.end());
    }
  }

  /** The owner no longer relies on a range, whether or not the servers know that yet. */
  synchronized void unlocked(Owner owner, long start, long end) {
    Use use = uses.get(owner);
    if (use != null) {
      use.held.remove(start - 1, end);
      update();
    }
  }

  /** Whether an owner holds a lock, or is acquiring one. */
  synchronized boolean isInUse() {
    return inUse;
  }

  private void update() {
    boolean before = inUse;
    inUse = uses.values().stream().anyMatch(use -> use.busy > 0 || !use.held.isEmpty());
    if (inUse && !before) {
      session.noteLocks();
    } else if (before && !inUse) {
      session.noteLocksReleased();
    }
  }

  /** What was begun has ended, one way or the other. */
  synchronized void end(Owner owner) {
    Use use = uses.get(owner);
    if (use != null) {
      use.busy--;
      update();
    }
  }

  synchronized boolean knows(Owner owner) {
    return uses.containsKey(owner);
  }

  /** A mark for {@link #forget}; -1 if the owner is not known. */
  synchronized long begun(Owner owner) {
    Use use = uses.get(owner);
    return use == null ? -1 : use.begun;
  }

  /** All of the owner's locks were given up, unless it has begun with others since the mark. */
  synchronized void forget(Owner owner, long mark) {
    Use use = uses.get(owner);
    if (use != null && use.busy == 0 && use.begun == mark) {
      uses.remove(owner);
      update();
    }
  }

  /** Locks of the owner were given up: it is known no more if the opens it had are gone. */
  synchronized void forgetReleased(Owner owner) {
    Use use = uses.get(owner);
    if (use != null && use.busy == 0 && use.handles.isEmpty()) {
      uses.remove(owner);
      update();
    }
  }

  /** An open is gone: the owners that locked through it and through no other. */
  synchronized List<Owner> released(long handle) {
    return uses.entrySet().stream()
        .filter(use -> use.getValue().handles.remove(handle) && use.getValue().handles.isEmpty())
        .map(Map.Entry::getKey)
        .toList();
  }

  synchronized boolean isEmpty() {
    return uses.isEmpty();
  }

  @Override
  public synchronized String toString() {
    return uses.size() + " owners under session " + session.id();
  }

  static @Nullable LockedFile unlessEmpty(LockedFile file) {
    return file.isEmpty() ? null : file;
  }
}
