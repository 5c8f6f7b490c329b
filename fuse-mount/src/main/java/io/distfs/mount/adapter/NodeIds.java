package io.distfs.mount.adapter;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;

/**
 * Translates between the kernel's node IDs and inodes. The kernel calls the root of every mount
 * node 1, so that number and the mounted directory's are swapped. st_ino is not translated, and is
 * the same on all mounts. Immutable.
 *
 * <p>A moved directory may need {@linkplain DirectoryNodes further node IDs}. They contain the
 * inode number, so that a file handle stays valid when the kernel has dropped the node:
 *
 * <pre>
 *  63 62 61       42 41       0
 * [ 1| 0| alias:20  | inode:42 ]   a live directory
 * [ 1| 1| slot:20   | inode:42 ]   the only alias of a directory in a snapshot
 * </pre>
 *
 * @param root the directory that the mount shows as its root
 */
public record NodeIds(InodeId root) {
  /** The kernel never uses this node ID. */
  static final long NONE = 0;

  private static final long ALIAS_BIT = Long.MIN_VALUE;
  private static final int ALIAS_SHIFT = Long.bitCount(SnapshotIds.INODE_MAX);

  public InodeId inode(long node) {
    if ((node & ALIAS_BIT) == 0) {
      return new InodeId(swap(node));
    }
    InodeId marked = new InodeId(node & ~ALIAS_BIT);
    return SnapshotIds.isVirtual(marked) ? marked : SnapshotIds.live(marked);
  }

  public long node(InodeId inode) {
    return swap(inode.value());
  }

  /** The inode's node ID with this index, where 0 is the usual one; {@link #NONE} past the last. */
  long node(InodeId inode, int index) {
    if (index == 0) {
      return node(inode);
    }
    if (inode.value() <= SnapshotIds.INODE_MAX) {
      return ALIAS_BIT | (long) index << ALIAS_SHIFT | inode.value();
    }
    return SnapshotIds.isVirtual(inode) && index == 1 ? ALIAS_BIT | inode.value() : NONE;
  }

  private long swap(long number) {
    if (number == InodeId.ROOT.value()) {
      return root.value();
    }
    return number == root.value() ? InodeId.ROOT.value() : number;
  }
}
