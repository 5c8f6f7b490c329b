package io.distfs.client.loss;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Errors of writes to files that nobody has open, for whoever opens them next: the newest ones, as
 * the kernel keeps them while it remembers the inode. Thread-safe.
 */
final class KeptErrors {
  private static final int FILES_MAX = 1000;

  private final AtomicBoolean any = new AtomicBoolean();
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final SequencedMap<InodeId, WriteErrors> errors = new LinkedHashMap<>();

  private final StateJournal journal;

  /** Errors that outlive the process. */
  KeptErrors(StateJournal journal) {
    this.journal = journal;
  }

  /** Keeps a predecessor's errors, beyond the limit too, since most are of open files. */
  void inherit(StateRecord.Errors left) {
    WriteErrors ofFile = take(left.inode());
    ofFile.inherit(left);
    lock.lock();
    try {
      errors.put(left.inode(), ofFile);
    } finally {
      lock.unlock();
    }
  }

  /** The last use of a file ends. */
  void keep(InodeId inode, WriteErrors ofFile) {
    if (!ofFile.areToBeKept()) {
      ofFile.discard();
      return;
    }
    lock.lock();
    try {
      errors.put(inode, ofFile);
      if (errors.size() > FILES_MAX) {
        errors.pollFirstEntry().getValue().discard();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Whether any file has ever lost bytes, open or not. */
  boolean wereAny() {
    return any.get();
  }

  /** What no fsync(2) was told of, left to whoever opens the file; null if there is nothing. */
  @Nullable FsException untold(InodeId inode) {
    lock.lock();
    try {
      WriteErrors found = errors.get(inode);
      return found == null ? null : found.newsSince(found.begin()).error();
    } finally {
      lock.unlock();
    }
  }

  /** The file was emptied. */
  void forgive(InodeId inode) {
    lock.lock();
    try {
      WriteErrors found = errors.get(inode);
      if (found != null) {
        found.forgive();
      }
    } finally {
      lock.unlock();
    }
  }

  /** A file is used again: what was kept of it, or none. */
  WriteErrors take(InodeId inode) {
    lock.lock();
    try {
      WriteErrors found = errors.remove(inode);
      return found == null ? new WriteErrors(() -> any.set(true), inode, journal) : found;
    } finally {
      lock.unlock();
    }
  }
}
