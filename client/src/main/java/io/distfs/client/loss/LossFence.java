package io.distfs.client.loss;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Fails the next change and the next fsync of each inode that has lost changes, so that a job
 * cannot finish over a gap. The two errors are independent: an fsync by another program must not
 * consume the one that stops the job. Thread-safe.
 */
final class LossFence {
  /** More than a full write-behind queue can touch. Beyond it the oldest are dropped. */
  private static final int INODES_MAX = 1 << 17;

  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final LinkedHashSet<InodeId> changes = new LinkedHashSet<>();

  @GuardedBy("lock")
  private final LinkedHashSet<InodeId> syncs = new LinkedHashSet<>();

  private volatile boolean raised;

  private final StateJournal journal;

  LossFence(StateJournal journal) {
    this.journal = journal;
  }

  /** Continues with a predecessor's fence. */
  void inherit(StateRecord.Fence left) {
    lock.lock();
    try {
      (left.isOfSync() ? syncs : changes).add(left.inode());
      raised = true;
    } finally {
      lock.unlock();
    }
  }

  /** These inodes have lost changes. */
  void raise(Collection<InodeId> inodes) {
    lock.lock();
    try {
      for (boolean isSync : List.of(false, true)) {
        LinkedHashSet<InodeId> pending = isSync ? syncs : changes;
        pending.addAll(inodes);
        inodes.forEach(inode -> journal.put(new StateRecord.Fence(inode, isSync)));
        while (pending.size() > INODES_MAX) {
          journal.remove(StateRecord.Fence.key(pending.removeFirst(), isSync));
        }
      }
      raised = true;
    } finally {
      lock.unlock();
    }
  }

  /** False as long as this client has lost nothing. */
  boolean wasRaised() {
    return raised;
  }

  /** Throws EIO if this is the first change of one of the inodes since its loss. */
  void admitChange(List<InodeId> inodes) {
    if (raised) {
      admit(inodes, false);
    }
  }

  /** Whether {@link #admitChange} would throw. */
  boolean refusesChange(InodeId inode) {
    lock.lock();
    try {
      return changes.contains(inode);
    } finally {
      lock.unlock();
    }
  }

  /** Throws EIO if this is the first fsync of the inode since its loss. */
  void admitSync(InodeId inode) {
    if (raised) {
      admit(List.of(inode), true);
    }
  }

  private void admit(List<InodeId> inodes, boolean isSync) {
    lock.lock();
    try {
      if ((isSync ? syncs : changes).removeAll(inodes)) {
        inodes.forEach(inode -> journal.remove(StateRecord.Fence.key(inode, isSync)));
        throw new FsException(
            Errno.EIO, "earlier changes to inodes " + inodes + " were lost; see the mount's log");
      }
    } finally {
      lock.unlock();
    }
  }
}
