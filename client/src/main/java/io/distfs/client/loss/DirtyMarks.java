package io.distfs.client.loss;

import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.id.InodeId;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps a {@link StateRecord.Dirty} for each inode while any buffer or queued change holds it. Data
 * that moves from one to the other is marked by the second before the first lets go. Thread-safe.
 */
final class DirtyMarks {
  private final StateJournal journal;
  private final ConcurrentHashMap<InodeId, Mark> marks = new ConcurrentHashMap<>();

  private record Mark(int holders, boolean hasDirectory) {}

  DirtyMarks(StateJournal journal) {
    this.journal = journal;
  }

  /** Called before the change is acknowledged; ends with {@link #release}. */
  void acquire(StateRecord.Dirty dirty) {
    boolean hasDirectory = dirty.directory() != null;
    marks.compute(
        dirty.inode(),
        (_, old) -> {
          if (old == null || (hasDirectory && !old.hasDirectory)) {
            journal.put(dirty);
          }
          return old == null
              ? new Mark(1, hasDirectory)
              : new Mark(old.holders + 1, old.hasDirectory || hasDirectory);
        });
  }

  /** The change is committed, or its loss is in the journal. */
  void release(InodeId inode) {
    marks.computeIfPresent(
        inode,
        (_, old) -> {
          if (old.holders > 1) {
            return new Mark(old.holders - 1, old.hasDirectory);
          }
          journal.remove(StateRecord.Dirty.key(inode));
          return null;
        });
  }

  /** Whether nothing is marked. */
  boolean isEmpty() {
    return marks.isEmpty();
  }
}
