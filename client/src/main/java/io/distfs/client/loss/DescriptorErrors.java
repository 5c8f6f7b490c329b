package io.distfs.client.loss;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Internal: the part of the {@link LossLedger} that belongs to one open(2) of a file. Each kind of
 * call has a cursor into the file's errors, and reports those beyond it. Thread-safe.
 */
public final class DescriptorErrors {
  private final LossLedger ledger;
  private final StateJournal journal;
  private final InodeId inode;
  private final WriteErrors errors;
  private final LossWatch mount;
  private final ReentrantLock lock = Scheduler.current().newLock();

  /** The only cursor that starts before the open, at an error that no fsync has reported. */
  @GuardedBy("lock")
  private long fsyncCursor;

  /** Advanced by fsync alone. */
  @GuardedBy("lock")
  private long closeCursor;

  /** Advanced by write and fsync. */
  @GuardedBy("lock")
  private long writeCursor;

  /** Advanced by close and fsync. */
  @GuardedBy("lock")
  private long releaseCursor;

  /** Of the open; 0 until it has one. */
  @GuardedBy("lock")
  private long number;

  DescriptorErrors(LossLedger ledger, StateJournal journal, InodeId inode, WriteErrors errors) {
    this.ledger = ledger;
    this.journal = journal;
    this.inode = inode;
    this.errors = errors;
    this.mount = ledger.watchMount();
    this.fsyncCursor = errors.begin();
    this.writeCursor = errors.now();
    this.closeCursor = writeCursor;
    this.releaseCursor = writeCursor;
  }

  /** Journals the cursors from now on, under the number of the open. */
  public void recordAs(long open) {
    mount.recordAs(inode, open);
    lock.lock();
    try {
      number = open;
      record();
    } finally {
      lock.unlock();
    }
  }

  /** As {@link #recordAs}, with a predecessor's cursors. */
  public void inherit(StateRecord.ErrorCursor ofFile, StateRecord.LossCursor ofMount) {
    mount.inherit(ofMount);
    errors.advanceTo(Math.max(ofFile.write(), ofFile.release()));
    lock.lock();
    try {
      number = ofFile.open();
      fsyncCursor = ofFile.fsync();
      closeCursor = ofFile.close();
      writeCursor = ofFile.write();
      releaseCursor = ofFile.release();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Throws what a write has to report, so that a long copy fails early. The file error stays due to
   * fsync and close.
   *
   * @param leavesHole whether the write begins beyond the end of the file
   */
  public void reportToWrite(BooleanSupplier leavesHole) {
    ledger.reportToChange(List.of(inode));
    long now = errors.now();
    long seen;
    lock.lock();
    try {
      seen = writeCursor;
    } finally {
      lock.unlock();
    }

    FsException error = now == seen ? null : errors.newsSince(seen).error();
    if (error == null) {
      return;
    }
    // Once an fsync has reported the loss, a hole is intended.
    if (error.errno() == Errno.ENOSPC || (leavesHole.getAsBoolean() && !errors.areReported())) {
      lock.lock();
      try {
        writeCursor = now;
        record();
      } finally {
        lock.unlock();
      }
      throw earlier(error);
    }
  }

  /** Throws what an fsync has to report. */
  public void reportToFsync() {
    ledger.reportToFsync(inode, mount, () -> reportFileError(true));
  }

  /**
   * Throws what a close has to report, without consuming it: a forked process closes copies of
   * descriptors that it knows nothing of, and must not take the error from the writer.
   */
  public void reportToClose() {
    reportFileError(false);
  }

  /**
   * Ends the open. An error that no close or fsync has reported goes to the unsaved list.
   *
   * @param isRescued whether the rescue lists the file's loss already. Evaluated after the error is
   *     read, since a rescue precedes its error
   */
  public void release(BooleanSupplier isRescued) {
    FsException unreported;
    lock.lock();
    try {
      unreported = errors.tell(releaseCursor, false).error();
    } finally {
      lock.unlock();
    }
    endRecord();
    if (unreported != null && !isRescued.getAsBoolean()) {
      ledger.addUnsaved(inode, errors.lostBytes(), String.valueOf(unreported.getMessage()));
    }
  }

  private void reportFileError(boolean toFsync) {
    WriteErrors.News news;
    lock.lock();
    try {
      news = errors.tell(toFsync ? fsyncCursor : closeCursor, toFsync);
      releaseCursor = news.now();
      if (toFsync) {
        fsyncCursor = news.now();
        closeCursor = news.now();
        writeCursor = news.now();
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
    return new FsException(error.errno(), "earlier write to inode " + inode + " failed", error);
  }

  @GuardedBy("lock")
  private boolean isRecorded() {
    return number != 0 && (releaseCursor != 0 || writeCursor != 0);
  }

  @GuardedBy("lock")
  private void record() {
    if (isRecorded()) {
      journal.put(
          new StateRecord.ErrorCursor(
              number, fsyncCursor, closeCursor, writeCursor, releaseCursor));
    }
  }

  private void endRecord() {
    mount.end();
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
}
