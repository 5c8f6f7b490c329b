package io.distfs.rules.plan;

import io.distfs.rules.query.BlockOwners;
import io.distfs.rules.query.SnapshotReader;
import io.distfs.rules.query.StoragePolicies;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import java.util.function.BiPredicate;

/**
 * The {@link BlockOwners} as a {@link FileWalk} would show them. For one view of the state; not
 * thread-safe.
 */
public final class BlockFiles {
  private final BlockOwners owners;
  private final Records inodes;
  private final StoragePolicies policies;

  /** With the directory for {@link StoragePolicy#isSelected}. */
  public BlockFiles(MetaReader reader, InodeId selected) {
    owners = new BlockOwners(reader);
    inodes = new Records(new SnapshotReader(reader));
    policies = new StoragePolicies(reader, selected);
  }

  /** See {@link BlockOwners#visit}. */
  public boolean visit(BlockId block, BiPredicate<FileWalk.File, Extent> visitor) {
    return owners.visit(
        block,
        owner -> {
          Inode inode = inodes.inode(owner.file());
          return inode == null || visitor.test(FileWalk.File.of(inode, policies), owner.extent());
        });
  }
}
