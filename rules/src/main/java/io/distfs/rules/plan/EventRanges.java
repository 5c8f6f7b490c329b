package io.distfs.rules.plan;

import io.distfs.rules.apply.DataEvent;
import io.distfs.rules.query.BlockOwners;
import io.distfs.rules.query.StoragePolicies;
import io.distfs.rules.query.StoragePolicy;
import io.distfs.rules.row.FileRange;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import java.util.List;
import java.util.function.Consumer;

/**
 * Finds the data whose storage class may change with events about blocks and directories. For one
 * view of the state; not thread-safe.
 */
public final class EventRanges {
  private final Consumer<FileRange> ranges;
  private final BlockOwners owners;
  private final TreeFiles trees;
  private final Records records;
  private final StoragePolicies policies;

  /** With a check as for {@link TreeFiles}. */
  public EventRanges(MetaReader reader, Consumer<FileRange> ranges, Runnable check) {
    this.ranges = ranges;
    owners = new BlockOwners(reader);
    trees = new TreeFiles(reader, ranges, check);
    records = new Records(reader);
    policies = new StoragePolicies(reader, InodeId.ROOT);
  }

  /** Returns false if a tree is left to the walk. */
  public boolean resolve(List<DataEvent> events) {
    // Then today's settings of a former parent may not be those that it had.
    boolean hasNewPolicies = events.stream().anyMatch(this::changesDirectoryPolicy);
    boolean isComplete = true;
    for (DataEvent event : events) {
      if (event instanceof DataEvent.OwnersChanged(BlockId block)) {
        boolean _ = owners.visit(block, this::addUpToLiveFile);
      } else if (event instanceof DataEvent.PolicyChanged(InodeId directory)) {
        isComplete &= trees.list(directory);
      } else if (event instanceof DataEvent.Moved move && (hasNewPolicies || changesPolicy(move))) {
        isComplete &= trees.list(move.inode());
      }
    }
    return isComplete;
  }

  /**
   * One live file suffices: either it holds the block where it is, or it has the others looked up.
   * Without one, any snapshot may now get its wish.
   */
  private boolean addUpToLiveFile(BlockOwners.Owner owner) {
    ranges.accept(FileRange.of(SnapshotIds.live(owner.file()), owner.extent()));
    return SnapshotIds.isVirtual(owner.file());
  }

  private boolean changesDirectoryPolicy(DataEvent event) {
    if (event instanceof DataEvent.Moved move && move.from() != 0) {
      Inode inode = records.inode(move.inode());
      return inode != null && inode.isDirectory() && changesPolicy(move);
    }
    return event instanceof DataEvent.PolicyChanged;
  }

  private boolean changesPolicy(DataEvent.Moved move) {
    Inode former = records.inode(new InodeId(move.from()));
    if (former == null || former.nlink == 0) {
      return true;
    }
    StoragePolicy before = policies.ofDirectory(move.from());
    StoragePolicy after = policies.of(move.inode());
    return before.isInTrash()
        || after.isInTrash()
        || StoragePolicy.differ(before.settings(), after.settings());
  }
}
