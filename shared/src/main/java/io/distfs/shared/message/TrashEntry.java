package io.distfs.shared.message;

import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;

/**
 * An entry of the trash, as one user may see it. Internal. Immutable.
 *
 * @param stored its cookie and name in the trash
 * @param removal when it was removed
 * @param bytes allocated; negative if not known
 * @param isRestorable whether that user may take it out of the trash
 */
public record TrashEntry(
    Stored stored, Kind kind, Removal removal, long bytes, boolean isRestorable) {
  /** What an entry holds. The order is part of the format. */
  public enum Kind {
    /** Anything but a directory. */
    FILE,
    /** A removed directory, with what the same command removed from it. */
    TREE,
    /** Stands for a directory that entries were removed from. */
    PATH,
    /** A tree that lacks entries which are still open somewhere, or on their way. */
    PARTIAL_TREE
  }

  /** The directory entry in the trash. */
  public record Stored(InodeId inode, long cookie, FileName name) {}

  /**
   * The entry's past.
   *
   * @param sequence grows with each removal in the filesystem
   * @param seconds Unix time
   */
  public record Removal(FileName formerName, long sequence, long seconds) {}
}
