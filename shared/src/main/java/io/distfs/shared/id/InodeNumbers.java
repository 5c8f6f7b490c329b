package io.distfs.shared.id;

/**
 * The st_ino of inodes in snapshots. Backup programs take a file with another number for a changed
 * one, while cp, diff and du take two with the same number for one. Stateless.
 *
 * <pre>
 *  63  60 59        42 41         0
 * [ 0010 | version:18 | inode:42   ]   a file: the same in every snapshot until it changes
 * [ 0011 | hash:60                 ]   a directory: the same in snapshots of the same name
 * </pre>
 */
public final class InodeNumbers {
  private static final int MARK_SHIFT = 60;
  private static final long FILE = 2L << MARK_SHIFT;
  private static final long DIRECTORY = 3L << MARK_SHIFT;
  private static final long BELOW_MARK = (1L << MARK_SHIFT) - 1;
  private static final int VERSION_SHIFT = Long.bitCount(SnapshotIds.INODE_MAX);

  private InodeNumbers() {}

  /** The number of anything but a directory. */
  public static long ofFile(InodeId virtual, long version) {
    return FILE | ((version << VERSION_SHIFT) & BELOW_MARK) | SnapshotIds.live(virtual).value();
  }

  /**
   * The number of a directory. Its version says nothing of the files below it, so two snapshots
   * that exist together must never share it.
   *
   * @param snapshotHash of the snapshot's directory and name
   */
  public static long ofDirectory(InodeId virtual, long snapshotHash) {
    return DIRECTORY | ((snapshotHash + SnapshotIds.live(virtual).value()) & BELOW_MARK);
  }

  /** Whether an st_ino is one of these, and so no inode's ID. */
  public static boolean isDerived(long number) {
    return (number & ~BELOW_MARK) == FILE || (number & ~BELOW_MARK) == DIRECTORY;
  }
}
