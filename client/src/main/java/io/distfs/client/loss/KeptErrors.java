package io.distfs.client.loss;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Errors of writes to files that nobody has open, for whoever opens them next: the newest ones, as
 * the kernel keeps them while it remembers the inode. Thread-safe.
 */
public final class KeptErrors {
  private static final int FILES_MAX = 1000;

  private final AtomicBoolean any = new AtomicBoolean();
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final Map<InodeId, WriteErrors> errors = new LinkedHashMap<>();

  /** The last use of a file ends. */
  public void keep(InodeId inode, WriteErrors ofFile) {
    if (!ofFile.areToBeKept()) {
      return;
    }
    lock.lock();
    try {
      errors.put(inode, ofFile);
      if (errors.size() > FILES_MAX) {
        errors.remove(errors.keySet().iterator().next());
      }
    } finally {
      lock.unlock();
    }
  }

  /** Whether any file has ever lost bytes, open or not. */
  public boolean wereAny() {
    return any.get();
  }

  /** What no fsync(2) was told of, left to whoever opens the file; null if there is nothing. */
  public @Nullable FsException untold(InodeId inode) {
    lock.lock();
    try {
      WriteErrors found = errors.get(inode);
      return found == null ? null : found.newsSince(found.begin()).error();
    } finally {
      lock.unlock();
    }
  }

  /** The file was emptied. */
  public void forgive(InodeId inode) {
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
  public WriteErrors take(InodeId inode) {
    lock.lock();
    try {
      WriteErrors found = errors.remove(inode);
      return found == null ? new WriteErrors(() -> any.set(true)) : found;
    } finally {
      lock.unlock();
    }
  }
}
