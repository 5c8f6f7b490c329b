package io.distfs.shared.id;

/**
 * The inode ids under which snapshots appear.
 *
 * <pre>
 *  63 62 61      42 41         0
 * [ 0| 1| slot:20  | inode:42   ]
 * </pre>
 *
 * <p>The slot is the low bits of the snapshot's number. Slot 0 is the {@code .snapshots} of the
 * directory with that inode number.
 */
public final class SnapshotIds {
  private static final int INODE_BITS = 42;
  private static final int SLOT_MASK = (1 << 20) - 1;
  private static final int MARK_BIT = 62;

  /** The highest live inode number that a snapshot can show. */
  public static final long INODE_MAX = (1L << INODE_BITS) - 1;

  private SnapshotIds() {}

  /**
   * Whether an inode lies in a snapshot or is a {@code .snapshots} directory; both are read-only.
   */
  public static boolean isVirtual(InodeId inode) {
    return inode.value() >>> MARK_BIT == 1;
  }

  /** The id of a live inode within a snapshot. */
  public static InodeId of(long snapshot, InodeId live) {
    return new InodeId(1L << MARK_BIT | (long) slot(snapshot) << INODE_BITS | live.value());
  }

  /** The id of a directory's {@code .snapshots}. */
  public static InodeId listOf(InodeId directory) {
    return of(0, directory);
  }

  /** The live inode of which a virtual one is a version. */
  public static InodeId live(InodeId virtual) {
    return new InodeId(virtual.value() & INODE_MAX);
  }

  /** The slot of a snapshot; no two that exist share one. */
  public static int slot(long snapshot) {
    return (int) snapshot & SLOT_MASK;
  }

  /** The slot of the snapshot that a virtual inode lies in. */
  public static int slot(InodeId virtual) {
    return slot(virtual.value() >>> INODE_BITS);
  }
}
