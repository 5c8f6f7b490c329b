package io.distfs.client.file;

import io.distfs.client.access.AccessTimes;
import io.distfs.client.journal.StateRecord;
import io.distfs.client.loss.DescriptorErrors;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.id.InodeId;
import org.jspecify.annotations.Nullable;

/** One open(2) of a regular file. Thread-safe. */
public final class OpenDescriptor {
  private final OpenInode file;
  private final DescriptorErrors errors;
  private final ReadWindow window;
  private volatile boolean lacksMap;

  OpenDescriptor(OpenInode file, FileParts parts) {
    this.file = file;
    this.errors = parts.ledger().openFile(file.inode(), file.errors());
    this.window =
        new ReadWindow(
            file, () -> parts.cached().windowBytesMax(parts.settings().readaheadBytesMax()));
  }

  /** Internal: from now on the journal knows which errors are due to the open of this number. */
  public void recordAs(long open) {
    errors.recordAs(open);
  }

  /** As {@link #recordAs}, from where a predecessor was. */
  void inherit(StateRecord.ErrorCursor ofFile, StateRecord.LossCursor ofMount) {
    lacksMap = true;
    errors.inherit(ofFile, ofMount);
  }

  /** Internal: makes the query of an open(2), which an inherited descriptor has put off. */
  public void completeOpen() {
    if (lacksMap) {
      file.refresh(0);
      lacksMap = false;
    }
  }

  /** Internal: see {@link OpenInode#mayBeMapped}. */
  public void mayBeMapped() {
    file.mayBeMapped();
  }

  /** Internal: see {@link OpenInode#requireMutable}. */
  public void requireMutable() {
    file.requireMutable();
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

  DescriptorErrors errors() {
    return errors;
  }

  /** Whether the kernel may have pages of the file that hold what was lost; true once. */
  public boolean takeLostPages() {
    return file.errors().takeFromPages();
  }
}
