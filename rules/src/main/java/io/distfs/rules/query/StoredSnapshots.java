package io.distfs.rules.query;

import io.distfs.rules.row.Ancestors;
import io.distfs.rules.row.Inode;
import io.distfs.rules.row.LinkIndex;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.SnapshotCounters;
import io.distfs.rules.row.SnapshotTable;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Answer;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Query;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What the leader and its clients ask about snapshots. Thread-safe if its reader is. */
public final class StoredSnapshots {
  private final MetaReader reader;

  /** Over a view of the state. */
  public StoredSnapshots(MetaReader reader) {
    this.reader = reader;
  }

  /** The named snapshots of a directory, oldest first. */
  public List<SnapshotInfo> of(InodeId directory) {
    return SnapshotTable.namedOf(reader, directory);
  }

  /** Those of these inodes that have snapshots, and so cannot be removed. */
  public Set<InodeId> snapshotted(List<InodeId> inodes) {
    return SnapshotCounters.read(reader).live() == 0
        ? Set.of()
        : inodes.stream()
            .filter(inode -> SnapshotTable.newest(reader, inode, Long.MAX_VALUE) > 0)
            .collect(Collectors.toSet());
  }

  /**
   * The parent of a directory that could be removed, as far as named snapshots go; otherwise null.
   */
  public @Nullable InodeId parentIfRemovable(InodeId directory) {
    Inode inode = new Records(reader).inode(directory);
    return inode == null
            || inode.parent == 0
            || directory.equals(InodeId.ROOT)
            || SnapshotTable.hasNamed(reader, directory)
        ? null
        : new InodeId(inode.parent);
  }

  /** The command that the leader should propose next; null if there is no work. */
  public @Nullable Mutation upkeep() {
    if (!LinkIndex.isComplete(reader)) {
      return new Mutation.IndexLinks();
    }
    return SnapshotCounters.read(reader).deleting() > 0 ? new Mutation.PurgeSnapshots() : null;
  }

  /** What is left of that work, for people; null if nothing. */
  public @Nullable String backlog() {
    if (!LinkIndex.isComplete(reader)) {
      return "indexing hard links after the upgrade, " + LinkIndex.percent(reader) + " % done";
    }
    int deleting = SnapshotCounters.read(reader).deleting();
    return deleting == 0 ? null : "freeing the space of " + deleting + " deleted";
  }

  Answer.Snapshots list(Query.ListSnapshots query) {
    InodeId top = query.directory();
    Refusal.when(!new Records(reader).require(top).isDirectory(), Errno.ENOTDIR);
    List<SnapshotInfo> candidates =
        query.recursive() ? SnapshotTable.listed(SnapshotTable.all(reader)) : of(top);
    Map<InodeId, Boolean> within = new HashMap<>();
    Records records = new Records(reader, new Ancestors());
    List<SnapshotInfo> page =
        candidates.stream()
            .filter(one -> one.number() > query.after())
            .filter(
                one ->
                    within.computeIfAbsent(
                        one.directory(), below -> records.isWithin(records.require(below), top)))
            .limit(Query.PAGE_MAX)
            .toList();
    return new Answer.Snapshots(
        page, SnapshotCounters.read(reader).deleting(), LinkIndex.percent(reader));
  }
}
