package io.distfs.rules.row;

import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import java.util.function.BiConsumer;

/** The extents of all files and the blocks that they reference, as of one point in the log. */
public interface ExtentTable {
  /** Visits the extents of these inodes, in order of inode and offset. */
  void forEach(Inodes inodes, BiConsumer<InodeId, Extent> visitor);

  /**
   * This table and, after it, the extents that only snapshots keep. Each of those belongs to its
   * file's inode in the newest snapshot that shows it, and they come in no useful order.
   */
  default ExtentTable withHistory() {
    return this;
  }

  /** The row of a block that an extent of this table references. */
  Referenced referenced(BlockId block);

  /**
   * What planners need of a block's row.
   *
   * @param length logical bytes
   * @param references from extents of all files, and from aliases
   * @param keepsLayout whether it was cut for deduplication or moved to another class, which
   *     merging extents would undo
   */
  record Referenced(int length, long references, int storedLength, boolean keepsLayout) {
    /** A plain block. */
    public Referenced(int length, long references) {
      this(length, references, length, false);
    }

    /** About what so many of its logical bytes take on disk. */
    public long stored(long bytes) {
      return Math.ceilDiv(bytes * storedLength, length);
    }
  }

  /** The inode numbers {@code from <= n < to}, compared unsigned. */
  record Inodes(long from, long to) {
    /** Every file. */
    public static final Inodes ALL = new Inodes(0, -1);

    /** One file. */
    public static Inodes of(InodeId inode) {
      return new Inodes(inode.value(), inode.value() + 1);
    }
  }
}
