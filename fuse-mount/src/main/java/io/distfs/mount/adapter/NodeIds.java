package io.distfs.mount.adapter;

import io.distfs.shared.id.InodeId;

/**
 * Translates between the kernel's node IDs and inodes. The kernel calls the root of every mount
 * node 1, so that number and the mounted directory's are swapped. st_ino is not translated, and is
 * the same on all mounts. Immutable.
 *
 * @param root the directory that the mount shows as its root
 */
public record NodeIds(InodeId root) {
  public InodeId inode(long node) {
    return new InodeId(swap(node));
  }

  public long node(InodeId inode) {
    return swap(inode.value());
  }

  private long swap(long number) {
    if (number == InodeId.ROOT.value()) {
      return root.value();
    }
    return number == root.value() ? InodeId.ROOT.value() : number;
  }
}
