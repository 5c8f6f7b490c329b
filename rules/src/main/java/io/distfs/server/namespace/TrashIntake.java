package io.distfs.server.namespace;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.TrashChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Plans the moves into the trash, in passes over the orphans. Each step may read a newer state. Not
 * thread-safe.
 */
public final class TrashIntake {
  /** No orphan below this number is pending; it spares later passes the deleted rows. */
  private long passStart;

  private long position;
  private boolean foundPending;

  /** The next command of this pass; null at its end, after which the next call begins another. */
  public TrashChange.@Nullable Move next(MetaReader reader) {
    Records records = new Records(reader);
    long end = new StateFacts(reader).orphansReportedByAll() + 1;
    Batch batch = new Batch(records);
    try (MetaReader.Cursor cursor =
        reader.scan(Table.ORPHAN, Keys.of(Math.min(position, end)), Keys.of(end))) {
      while (batch.removed.size() < TrashChange.ITEMS_MAX && cursor.next()) {
        OrphanRecord orphan = OrphanRecord.decode(Keys.numberAt(cursor.key(), 0), cursor.value());
        TrashRecord record = TrashTable.pending(reader, orphan.inode(), orphan.sequence());
        position = orphan.sequence() + 1;
        passStart = foundPending ? passStart : orphan.sequence();
        foundPending |= record != null;
        if (record != null && orphan.holders() == 1) {
          batch.offer(NamespaceReader.inode(records, orphan.inode()), record);
        }
      }
    }
    if (batch.removed.isEmpty()) {
      position = passStart;
      foundPending = false;
      return null;
    }
    return new TrashChange.Move(batch.removed, batch.targets.values().stream().distinct().toList());
  }

  private static final class Batch {
    private final Records records;
    private final List<InodeId> removed = new ArrayList<>();
    private final Map<InodeId, Long> children = new HashMap<>();
    private final Map<TrashPath.Source, InodeId> targets = new LinkedHashMap<>();

    Batch(Records records) {
      this.records = records;
    }

    /** A directory goes after everything that was removed from it. */
    void offer(Inode inode, TrashRecord record) {
      if (TrashTable.pendingChildren(records.reader(), inode.id)
          == children.getOrDefault(inode.id, 0L)) {
        removed.add(inode.id);
        children.merge(record.directory(), 1L, Long::sum);
        targets.computeIfAbsent(
            TrashPath.Source.of(inode, record),
            source -> TrashPath.resolve(records, source).existing());
      }
    }
  }
}
