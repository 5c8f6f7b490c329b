package io.distfs.client.file;

import io.distfs.client.journal.InheritedState;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.id.InodeId;

/**
 * Passes open files and their errors between processes. Asks no server. Not part of the supported
 * API.
 */
public final class FileTransfer {
  private final FileComponents files;
  private final FileEvents events;

  FileTransfer(FileComponents files, FileEvents events) {
    this.files = files;
    this.events = events;
  }

  /** Continues with a predecessor's errors, before any file is reopened. */
  public void inherit(InheritedState left) {
    files.parts().ledger().inherit(left);
  }

  /** Registers a predecessor's open, whether or not the file still has a name. */
  public OpenDescriptor reopen(
      StateRecord.Open open, StateRecord.ErrorCursor errors, StateRecord.LossCursor losses) {
    OpenDescriptor descriptor =
        new OpenDescriptor(files.open().acquire(open.inode()), files.parts());
    boolean _ = files.open().validate(open.inode(), 1, open.wasLive() ? 1 : 0);
    descriptor.inherit(errors, losses);
    descriptor.foundIn(open.directory());
    return descriptor;
  }

  /** See {@link StateRecord.Open#wasLive}. */
  public boolean wasLive(InodeId inode) {
    return files.open().wasLive(inode);
  }

  /** Whether an open file has lost changes. */
  public boolean hasLostChanges(InodeId inode) {
    OpenInode file = files.open().find(inode);
    return file != null && file.errors().now() > 0;
  }

  /** Turns a dead predecessor's mark into a loss. */
  public void lose(StateRecord.Dirty dirty) {
    files.parts().ledger().loseMarked(dirty, cause -> events.lostFile(dirty.inode(), cause));
  }

  /** Starts to send all that is buffered or queued. Does not block. */
  public void flushSoon() {
    files.buffered().flushSoon();
    var _ = files.parts().behind().push();
  }

  /**
   * Whether nothing is uncommitted, no relocation is about to queue a change, and no closed file is
   * about to record its failure.
   */
  public boolean isSettled() {
    return files.relocator().isIdle()
        && !files.parts().ledger().hasMarks()
        && files.closed().isSettled();
  }

  /** See {@link Redelivery#pause}. */
  public boolean pauseRedelivery() {
    return files.redelivery().pause();
  }

  /** Undoes {@link #pauseRedelivery}. */
  public void resumeRedelivery() {
    files.redelivery().proceed();
  }
}
