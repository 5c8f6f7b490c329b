package io.distfs.client.loss;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Errors of a file's writes, each reported once on every descriptor that was open when it happened,
 * and on those opened later until an fsync(2) was told (as errseq_t in Linux): who writes may end
 * without asking, and another make sure of it. Thread-safe; calls nothing under its lock.
 */
public final class WriteErrors {
  private final Runnable onLoss;
  private final InodeId inode;
  private final StateJournal journal;
  private final ReentrantLock lock = Scheduler.current().newLock();

  /** Of losses and refusals. */
  @GuardedBy("lock")
  private long count;

  /** The count at the newest loss. */
  @GuardedBy("lock")
  private long lastNumber;

  @GuardedBy("lock")
  private News refusal = new News(0, null);

  /** Whether an fsync(2) was told of the newest. */
  @GuardedBy("lock")
  private boolean reported = true;

  /** Whether anybody was. */
  @GuardedBy("lock")
  private boolean told = true;

  /** Whether the kernel may still have pages with what was lost. */
  @GuardedBy("lock")
  private boolean inPages;

  @GuardedBy("lock")
  private long lostBytes;

  @GuardedBy("lock")
  private @Nullable FsException last;

  /**
   * @param onLoss called for each loss
   */
  WriteErrors(Runnable onLoss, InodeId inode, StateJournal journal) {
    this.onLoss = onLoss;
    this.inode = inode;
    this.journal = journal;
  }

  /** Continues with a predecessor's errors. */
  void inherit(StateRecord.Errors left) {
    onLoss.run();
    lock.lock();
    try {
      count = left.count();
      lastNumber = count;
      reported = left.isReported();
      inPages = true;
      last = new FsException(left.last(), "changes were lost before this daemon took over");
    } finally {
      lock.unlock();
    }
  }

  /** An inherited descriptor has seen so many. Their record goes once all are reported. */
  void advanceTo(long seen) {
    lock.lock();
    try {
      count = Math.max(count, seen);
    } finally {
      lock.unlock();
    }
  }

  /** No descriptor is left, and no later one needs these. */
  void discard() {
    if (now() > 0) {
      journal.remove(StateRecord.Errors.key(inode));
    }
  }

  @GuardedBy("lock")
  private void setReported(boolean isReported) {
    boolean changes = !reported || !isReported;
    reported = isReported;
    if (changes && last != null) {
      journal.put(new StateRecord.Errors(inode, lastNumber, last.errno(), reported));
    }
  }

  /**
   * What a descriptor that has heard of errors up to a point is to hear now.
   *
   * @param error the newest one, or null if there is nothing new
   */
  public record News(long now, @Nullable FsException error) {}

  /** Written data was lost. */
  public void add(FsException error, long bytes) {
    onLoss.run();
    lock.lock();
    try {
      last = error;
      lastNumber = ++count;
      lostBytes += bytes;
      setReported(false);
      told = false;
      inPages = true;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Bytes were refused whose writers still wait for the outcome. Nothing acknowledged is lost, so
   * no descriptor reports it.
   */
  public void addRefusal(FsException error) {
    lock.lock();
    try {
      refusal = new News(++count, error);
      inPages = true;
    } finally {
      lock.unlock();
    }
  }

  /** The newest refusal after that point, or null. */
  public @Nullable FsException refusalSince(long seen) {
    lock.lock();
    try {
      return refusal.now > seen ? refusal.error : null;
    } finally {
      lock.unlock();
    }
  }

  /** Where a descriptor opened now begins: an error no fsync(2) was told of is told to its own. */
  public long begin() {
    lock.lock();
    try {
      return reported ? count : lastNumber - 1;
    } finally {
      lock.unlock();
    }
  }

  /** Errors after that point, for a caller who is told of them. */
  News tell(long seen, boolean byFsync) {
    lock.lock();
    try {
      News news = newsSince(seen);
      told |= news.error() != null;
      if (byFsync && news.error() != null) {
        setReported(true);
      }
      return news;
    } finally {
      lock.unlock();
    }
  }

  /** The file was emptied: of what was lost before nobody opens it for. */
  public void forgive() {
    lock.lock();
    try {
      setReported(true);
      inPages = false;
    } finally {
      lock.unlock();
    }
  }

  /** Whether an fsync(2) was told of all, or the file was emptied since. */
  public boolean areReported() {
    lock.lock();
    try {
      return reported;
    } finally {
      lock.unlock();
    }
  }

  /** Whether somebody who opens the file later has to know. */
  public boolean areToBeKept() {
    lock.lock();
    try {
      return !reported || inPages;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Whether the kernel may have pages that hold what was lost, which it would go on giving to
   * readers here. True once: who asks has it drop them.
   */
  public boolean takeFromPages() {
    lock.lock();
    try {
      boolean were = inPages;
      inPages = false;
      return were;
    } finally {
      lock.unlock();
    }
  }

  /** Errors after that point, left to be reported to descriptors. */
  public News newsSince(long seen) {
    lock.lock();
    try {
      return new News(count, lastNumber > seen ? last : null);
    } finally {
      lock.unlock();
    }
  }

  /** Buffered bytes lost so far. Those that had reached the write-behind queue are not counted. */
  public long lostBytes() {
    lock.lock();
    try {
      return lostBytes;
    } finally {
      lock.unlock();
    }
  }

  /** The point reached now. */
  public long now() {
    lock.lock();
    try {
      return count;
    } finally {
      lock.unlock();
    }
  }

  /** Names lost bytes nobody was told of. */
  void nameUnreported(InodeId inode, Unsaved unsaved) {
    FsException error;
    long bytes;
    lock.lock();
    try {
      error = last;
      bytes = told ? 0 : lostBytes;
    } finally {
      lock.unlock();
    }
    if (bytes > 0 && error != null) {
      unsaved.add(inode, bytes, String.valueOf(error.getMessage()));
    }
  }
}
