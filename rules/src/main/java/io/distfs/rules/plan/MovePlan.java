package io.distfs.rules.plan;

import io.distfs.rules.query.TrashPath;
import io.distfs.rules.row.OrphanRecord;
import io.distfs.rules.row.Records;
import io.distfs.rules.row.TrashRecord;
import io.distfs.rules.row.TrashTable;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.TrashChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Collects the inodes of one {@link TrashChange.Move}. Not thread-safe. */
final class MovePlan implements TrashIntake.Batch {
  private final Records records;
  private final Predicate<List<InodeId>> isBlocked;
  private final List<InodeId> removed = new ArrayList<>();
  private final Map<InodeId, Long> children = new HashMap<>();
  private final Map<TrashPath.Source, InodeId> resolved = new HashMap<>();
  private final Set<InodeId> targets = new LinkedHashSet<>();

  MovePlan(Records records, Predicate<List<InodeId>> isBlocked) {
    this.records = records;
    this.isBlocked = isBlocked;
  }

  @Override
  public boolean isFull() {
    return removed.size() == TrashChange.ITEMS_MAX;
  }

  /** A directory goes after everything that was removed from it. */
  @Override
  public TrashChange.@Nullable Step offer(
      OrphanRecord orphan, TrashRecord record, TrashChange.@Nullable Step from) {
    InodeId id = orphan.inode();
    if (orphan.holders() == 1
        && TrashTable.pendingChildren(records.reader(), id) == children.getOrDefault(id, 0L)) {
      InodeId target =
          resolved.computeIfAbsent(
              TrashPath.Source.of(records.require(id), record),
              source -> TrashPath.resolve(records, source).existing());
      if (!isBlocked.test(List.of(id, target))) {
        removed.add(id);
        targets.add(target);
        children.merge(record.directory(), 1L, Long::sum);
      }
    }
    return null;
  }

  @Override
  public @Nullable TrashChange command() {
    return removed.isEmpty() ? null : new TrashChange.Move(removed, List.copyOf(targets));
  }
}
