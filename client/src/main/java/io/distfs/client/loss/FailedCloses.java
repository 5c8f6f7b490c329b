package io.distfs.client.loss;

import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The files that ran out of space after their close, until a later change has failed for each. The
 * journal records only whether there are any, so a successor fails one change for all of them.
 * Thread-safe.
 */
final class FailedCloses {
  /** A fence of no real inode, as 0.4.0 records it too. */
  static final StateRecord.Fence RECORD = new StateRecord.Fence(StateRecord.Errors.MOUNT, false);

  private final StateJournal journal;
  private final ReentrantLock lock = Scheduler.current().newLock();

  /** Changed under the lock. The record's inode stands for the files of a predecessor. */
  private final Set<InodeId> files = ConcurrentHashMap.newKeySet();

  FailedCloses(StateJournal journal) {
    this.journal = journal;
  }

  /** A predecessor has left the record. */
  void inherit() {
    files.add(RECORD.inode());
  }

  boolean isInherited() {
    return contains(RECORD.inode());
  }

  boolean contains(InodeId file) {
    return files.contains(file);
  }

  void add(InodeId file) {
    lock.lock();
    try {
      journal.put(RECORD);
      files.add(file);
    } finally {
      lock.unlock();
    }
  }

  /** Returns whether the file was listed. Takes no lock otherwise, since every change asks. */
  boolean remove(InodeId file) {
    if (!contains(file)) {
      return false;
    }
    lock.lock();
    try {
      boolean wasListed = files.remove(file);
      if (wasListed && files.isEmpty()) {
        journal.remove(RECORD.key());
      }
      return wasListed;
    } finally {
      lock.unlock();
    }
  }

  /** Throws ENOSPC once, if a predecessor has left the record. */
  void reportInherited() {
    if (remove(RECORD.inode())) {
      throw new FsException(
          Errno.ENOSPC, "a file that was closed before this daemon took over was not saved");
    }
  }
}
