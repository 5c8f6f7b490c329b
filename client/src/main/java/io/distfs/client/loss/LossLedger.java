package io.distfs.client.loss;

import io.distfs.client.call.HeldSync;
import io.distfs.client.journal.InheritedState;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A mount's record of acknowledged changes that are lost or at risk, and of the calls that have yet
 * to report them. The entries are journaled, so a successor continues with them. Thread-safe; waits
 * for nothing.
 *
 * <pre>
 * loss                                file error   mount error   fence   unsaved list
 * data refused while the file is open    yes           -           -     if unreported
 * data refused after close               yes          yes          -         yes
 * queued change rejected                 yes          yes         yes        yes
 * session ended, not redone              yes          yes         yes        yes
 * daemon died, not replayed              yes          yes         yes        yes
 *
 * call that reports it
 * write                                 once (1)       -          once        -
 * other change of the inode               -            -          once        -
 * close                               until fsync      -           -          -
 * fsync of a file                        once         once        once        -
 * fsync of a directory                    -           once        once        -
 * syncfs                                 (2)          once         -          -
 * rename over another file            until fsync      -          once        -
 * unmount                                 -            -           -         yes
 *
 * (1) only ENOSPC, or if the write would leave a hole in place of the lost data
 * (2) only errors that arise during the call
 * </pre>
 *
 * <p>File and mount errors are reported once per open. A fence fails one change and one fsync per
 * inode, whichever process makes them. A file that runs out of space after its close also fails the
 * mount's next change.
 */
public final class LossLedger {
  private final StateJournal journal;

  /**
   * Losses that belong to no open file. Any program may have built on them, so each open of that
   * time reports them once, and so do later opens until one has.
   */
  private final WriteErrors mount;

  private final KeptErrors kept;
  private final LossFence fence;
  private final Unsaved unsaved;
  private final DirtyMarks marks;
  private final FailedCloses failedCloses;
  private final Queue<InodeId> replayed = new ConcurrentLinkedQueue<>();

  public LossLedger(StateJournal journal) {
    this.journal = journal;
    this.mount = new WriteErrors(() -> {}, StateRecord.Errors.MOUNT, journal);
    this.kept = new KeptErrors(journal);
    this.fence = new LossFence(journal);
    this.unsaved = new Unsaved(journal);
    this.marks = new DirtyMarks(journal);
    this.failedCloses = new FailedCloses(journal);
  }

  /** Continues with a predecessor's entries, before any file is reopened. Journals nothing. */
  public void inherit(InheritedState left) {
    for (StateRecord.Errors errors : left.all(StateRecord.Errors.class)) {
      if (errors.inode().equals(StateRecord.Errors.MOUNT)) {
        mount.inherit(errors);
      } else {
        kept.inherit(errors);
      }
    }
    for (StateRecord.Fence raised : left.all(StateRecord.Fence.class)) {
      if (raised.equals(FailedCloses.RECORD)) {
        failedCloses.inherit();
      } else {
        fence.inherit(raised);
      }
    }
    unsaved.inherit(left.all(StateRecord.UnsavedLine.class));
  }

  /** Acquires a dirty mark, before a change is acknowledged. */
  public void mark(StateRecord.Dirty dirty) {
    marks.acquire(dirty);
  }

  /** Releases a dirty mark: the change is committed, or its loss is recorded. */
  public void unmark(InodeId inode) {
    marks.release(inode);
  }

  /** As {@link #mark}, for changes that are left to a replay. Ends with {@link #endReplay}. */
  public void markUntilReplayed(StateRecord.Dirty dirty) {
    marks.acquire(dirty);
    replayed.add(dirty.inode());
  }

  /** All changes that were left to a replay are committed, or their loss is recorded. */
  public void endReplay() {
    for (InodeId inode = replayed.poll(); inode != null; inode = replayed.poll()) {
      marks.release(inode);
    }
  }

  /** Whether acknowledged changes may not be committed. */
  public boolean hasMarks() {
    return !marks.isEmpty();
  }

  /**
   * Turns a dead predecessor's mark into a loss. The mark goes last, in case this process dies too.
   *
   * @param failFile adds the file error, if the inode is a regular file
   */
  public void loseMarked(StateRecord.Dirty dirty, Consumer<FsException> failFile) {
    FsException cause =
        new FsException(Errno.EIO, "the mount's daemon died before the servers confirmed them");
    mount.add(cause, 0);
    if (dirty.isFile()) {
      failFile.accept(cause);
    }
    InodeId directory = dirty.directory();
    fence.raise(directory == null ? List.of(dirty.inode()) : List.of(dirty.inode(), directory));
    unsaved.add(dirty.inode(), 0, cause.detail());
    journal.remove(dirty.key());
  }

  /** Records a loss that any program on this mount may have built on. */
  public void addMountError(FsException cause) {
    mount.add(cause, 0);
  }

  /** Fails the next change and the next fsync of each inode. */
  public void fence(Collection<InodeId> inodes) {
    fence.raise(inodes);
  }

  /** A closed file has run out of space, and the close barrier will fail a change for it. */
  public void addFailedClose(InodeId inode) {
    failedCloses.add(inode);
  }

  /** Whether a successor would fail a change for this file. */
  public boolean isFailedClose(InodeId inode) {
    return failedCloses.contains(inode);
  }

  /** The close barrier has nothing more to report of this file. */
  public void removeFailedClose(InodeId inode) {
    boolean _ = failedCloses.remove(inode);
  }

  /** Throws ENOSPC once, if a predecessor's close barrier had yet to fail a change. */
  public void reportInheritedClose() {
    failedCloses.reportInherited();
  }

  /**
   * As {@link #reportInheritedClose}, except to a file with errors. That may be the one that
   * failed, and its writer must not consume the error that protects the other files.
   */
  public void reportInheritedCloseToWrite(WriteErrors errors) {
    if (failedCloses.isInherited() && errors.now() == 0) {
      failedCloses.reportInherited();
    }
  }

  /** Logs lost changes, and lists them for the unmount. */
  public void addUnsaved(List<String> lines) {
    lines.forEach(unsaved::add);
  }

  /** As {@link #addUnsaved(List)} for data of one file; 0 bytes if the amount is unknown. */
  public void addUnsaved(InodeId inode, long bytes, String reason) {
    unsaved.add(inode, bytes, reason);
  }

  /** No further call will use a file: lists its lost data unless a call has reported it. */
  public void addUnreported(InodeId inode, WriteErrors errors) {
    errors.nameUnreported(inode, unsaved);
  }

  /** Hands out the errors of a file that comes into use. The file adds its own to them. */
  public WriteErrors acquireErrors(InodeId inode) {
    return kept.take(inode);
  }

  /** Takes back the errors of a file that goes out of use, for its next open. */
  public void releaseErrors(InodeId inode, WriteErrors errors) {
    kept.keep(inode, errors);
  }

  /** The error of a file not in use that no fsync has reported, or null. */
  public @Nullable FsException unreportedError(InodeId inode) {
    return kept.untold(inode);
  }

  /** A file not in use was truncated to zero, so its lost data no longer matters. */
  public void clearErrors(InodeId inode) {
    kept.forgive(inode);
  }

  /** Begins the reports to one open of a file. */
  public DescriptorErrors openFile(InodeId inode, WriteErrors errors) {
    return new DescriptorErrors(this, journal, inode, errors);
  }

  /** Begins the reports of mount errors to one open, or to one syncfs. */
  public LossWatch watchMount() {
    return new LossWatch(mount, journal);
  }

  /** Throws EIO if this is the first change of one of the inodes since it was fenced. */
  public void reportToChange(List<InodeId> inodes) {
    fence.admitChange(inodes);
  }

  /** Throws what an fsync of a directory has to report. */
  public void reportToDirectoryFsync(InodeId directory, LossWatch watch) {
    reportToFsync(directory, watch, () -> {});
  }

  /**
   * One call consumes all three entries and throws the last, since they mostly stem from one loss.
   */
  void reportToFsync(InodeId inode, LossWatch watch, Runnable reportFileError) {
    try {
      watch.report();
    } finally {
      try {
        reportFileError.run();
      } finally {
        fence.admitSync(inode);
      }
    }
  }

  /**
   * Throws what a syncfs has to report.
   *
   * @param fileError the first that its flushes met, if any
   */
  public void reportToSyncfs(LossWatch watch, @Nullable FsException fileError) {
    watch.report(!mount.areReported() && HeldSync.reportsErrors());
    if (fileError != null) {
      throw new FsException(fileError.errno(), "some written data is not durable", fileError);
    }
  }

  /** What an unmount has to report, a line each. */
  public List<String> unsaved() {
    return unsaved.lines();
  }

  /** How many losses were listed, including those beyond the lines kept. */
  public long unsavedCount() {
    return unsaved.count();
  }

  /** Whether the next change of an inode will fail. */
  public boolean isFenced(InodeId inode) {
    return fence.refusesChange(inode);
  }

  /** Whether any inode was ever fenced. */
  public boolean hasFenced() {
    return fence.wasRaised();
  }

  /** Whether any inode has ever lost changes. */
  public boolean hasLosses() {
    return kept.wereAny() || fence.wasRaised();
  }
}
