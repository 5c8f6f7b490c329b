package io.distfs.client.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.access.AccessTimes;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.loss.MountLosses;
import io.distfs.client.loss.WriteErrors;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** One open(2) of a regular file. Thread-safe. */
public final class OpenDescriptor {
  private final OpenInode file;
  private final MountLosses.Watch others;
  private final ReentrantLock lock = Scheduler.current().newLock();

  private final ReadWindow window;

  /** Errors up to here were told to an fsync(2). */
  @GuardedBy("lock")
  private long errorsSeen;

  /** Errors up to here were told to somebody, if only to a close(2), or are not this open's. */
  @GuardedBy("lock")
  private long errorsTold;

  /** Errors up to here are not told to a close(2): older than this open, or told to an fsync(2). */
  @GuardedBy("lock")
  private long errorsBefore;

  /** Errors up to here were told to a write(2). */
  @GuardedBy("lock")
  private long errorsWriteTold;

  private final StateJournal journal;

  /** 0 until it has one. */
  @GuardedBy("lock")
  private long number;

  private volatile boolean lacksMap;

  OpenDescriptor(OpenInode file, FileParts parts) {
    this.journal = parts.metadata().journal();
    this.others = parts.behind().losses().watch();
    this.file = file;
    this.window = new ReadWindow(file, parts.settings().readaheadBytesMax());
    this.errorsSeen = file.errors().begin();
    this.errorsWriteTold = file.errors().now();
    this.errorsTold = errorsWriteTold;
    this.errorsBefore = errorsWriteTold;
  }

  /** Internal: from now on the journal knows which errors are due to the open of this number. */
  public void recordAs(long open) {
    others.recordAs(inode(), open);
    lock.lock();
    try {
      number = open;
      record();
    } finally {
      lock.unlock();
    }
  }

  /** As {@link #recordAs}, from where a predecessor was. */
  void inherit(StateRecord.ErrorCursor errors, StateRecord.LossCursor losses) {
    lacksMap = true;
    others.inherit(losses);
    file.errors().advanceTo(Math.max(errors.write(), errors.release()));
    lock.lock();
    try {
      number = errors.open();
      errorsSeen = errors.fsync();
      errorsBefore = errors.close();
      errorsWriteTold = errors.write();
      errorsTold = errors.release();
    } finally {
      lock.unlock();
    }
  }

  /** Internal: makes the query of an open(2), which an inherited descriptor has put off. */
  public void completeOpen() {
    if (lacksMap) {
      file.refresh(0);
      lacksMap = false;
    }
  }

  /** The last close. */
  void endRecord() {
    others.end();
    lock.lock();
    try {
      if (isRecorded()) {
        journal.remove(StateRecord.ErrorCursor.key(number));
      }
      number = 0;
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private boolean isRecorded() {
    return number != 0 && (errorsTold != 0 || errorsWriteTold != 0);
  }

  @GuardedBy("lock")
  private void record() {
    if (isRecorded()) {
      journal.put(
          new StateRecord.ErrorCursor(
              number, errorsSeen, errorsBefore, errorsWriteTold, errorsTold));
    }
  }

  /** Internal: the size as this client last saw it, with its own writes. */
  public long lastKnownSize() {
    return file.content().size();
  }

  /** Internal: see {@link OpenInode#directory}. */
  public void foundIn(@Nullable InodeId directory) {
    file.foundIn(directory);
  }

  /** Internal: see {@link OpenInode#directory}. */
  public @Nullable InodeId directory() {
    return file.directory();
  }

  /** The inode. */
  public InodeId inode() {
    return file.inode();
  }

  /** The inode's flags, as they were told last. */
  public int inodeFlags() {
    Attributes known = file.known();
    return known == null ? 0 : known.flags();
  }

  OpenInode file() {
    return file;
  }

  /** Somebody has read the file: its time of access moves if it has to. */
  public void wasRead(AccessTimes times) {
    file.wasRead(times);
  }

  /** Whether a read would move the file's time of access. */
  public boolean awaitsRead(AccessTimes times) {
    return file.awaitsRead(times);
  }

  ReadWindow window() {
    return window;
  }

  /**
   * write(2): says once that earlier writes were lost, so that who copies for an hour hears of it
   * now; fsync(2) and close(2) are told all the same. That is where there was no space, and where
   * these bytes would come to lie behind what is lost.
   *
   * @param offset of the first byte, or negative for the end of the file
   */
  void tellLoss(long offset) {
    long now = file.errors().now();
    long told;
    lock.lock();
    try {
      told = errorsWriteTold;
    } finally {
      lock.unlock();
    }
    FsException error = now == told ? null : file.errors().newsSince(told).error();
    if (error == null || (error.errno() != Errno.ENOSPC && !isBehindLoss(offset))) {
      return;
    }
    lock.lock();
    try {
      errorsWriteTold = now;
      record();
    } finally {
      lock.unlock();
    }
    throw earlier(error);
  }

  /** A gap that nobody is to be told of any more is one that was wanted. */
  private boolean isBehindLoss(long offset) {
    return offset > file.content().size() && !file.errors().areReported();
  }

  /** fsync(2): throws what went wrong with earlier writes, once. */
  void reportErrors() {
    try {
      others.report();
    } finally {
      throwNews(true); // in place of the other: they are mostly of one loss
    }
  }

  /** Whether the kernel may have pages of the file that hold what was lost; true once. */
  public boolean takeLostPages() {
    return file.errors().takeFromPages();
  }

  /**
   * close(2) of one of the descriptors that share this open: throws what went wrong with earlier
   * writes, and leaves it to be told to the next fsync(2) too. A process that forks closes copies
   * of descriptors it knows nothing of; it must not take the error from the one that wrote.
   */
  void tellErrors() {
    throwNews(false);
  }

  /** The last close: what went wrong and nobody was told, or null. */
  @Nullable FsException untoldError() {
    lock.lock();
    try {
      return file.errors().tell(errorsTold, false).error();
    } finally {
      lock.unlock();
    }
  }

  private void throwNews(boolean toFsync) {
    WriteErrors.News news;
    lock.lock();
    try {
      news = file.errors().tell(toFsync ? errorsSeen : errorsBefore, toFsync);
      errorsTold = news.now();
      if (toFsync) {
        errorsSeen = news.now();
        errorsBefore = news.now();
        errorsWriteTold = news.now();
      }
      record();
    } finally {
      lock.unlock();
    }
    FsException error = news.error();
    if (error != null) {
      throw earlier(error);
    }
  }

  private FsException earlier(FsException error) {
    return new FsException(
        error.errno(), "earlier write to inode " + file.inode() + " failed", error);
  }
}
