package io.distfs.client.journal;

import io.distfs.client.journal.ReplayRecord.Change;
import io.distfs.client.journal.ReplayRecord.Chunk;
import io.distfs.client.journal.ReplayRecord.DirtyFile;
import io.distfs.client.journal.ReplayRecord.Entry;
import io.distfs.client.journal.ReplayRecord.Unlinked;
import io.distfs.shared.id.InodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The replay records of a {@link StateJournal} as objects, so that a daemon never decodes its own.
 * Confined to the lock of its {@link ChangeJournal}.
 */
final class JournalMirror {
  private final StateJournal journal;
  private final Map<StateRecord.Key, ReplayRecord> records = new HashMap<>();
  private final Map<InodeId, Integer> entryCounts = new HashMap<>();
  private IntConsumer releaseChunk = _ -> {};

  JournalMirror(StateJournal journal) {
    this.journal = journal;
  }

  void onChunkRemoved(IntConsumer release) {
    releaseChunk = release;
  }

  <T extends ReplayRecord> @Nullable T get(StateRecord.Key key, Class<T> type) {
    ReplayRecord record = records.get(key);
    return type.isInstance(record) ? type.cast(record) : null;
  }

  @Nullable DirtyFile file(InodeId inode) {
    return get(DirtyFile.key(inode), DirtyFile.class);
  }

  List<ReplayRecord> all() {
    return List.copyOf(records.values());
  }

  /** Takes a record that the journal has already. */
  void inherit(ReplayRecord record) {
    InodeId file = Backlog.dirtyFileOf(record);
    if (records.put(record.key(), record) == null && file != null) {
      entryCounts.merge(file, 1, Integer::sum);
    }
  }

  void put(ReplayRecord record) {
    journal.put(record);
    inherit(record);
  }

  /** A change takes its chunks along, and first: without it they would count as unsent. */
  void remove(StateRecord.Key key) {
    ReplayRecord record = records.remove(key);
    if (record == null) {
      return;
    }
    if (record instanceof Change change) {
      removeEntries(change.chunks());
    }
    journal.remove(key);
    if (record instanceof Chunk chunk) {
      releaseChunk.accept(chunk.index());
    }
    InodeId file = Backlog.dirtyFileOf(record);
    if (file != null && entryCounts.merge(file, -1, Integer::sum) == 0) {
      entryCounts.remove(file);
      remove(Unlinked.key(file));
      remove(DirtyFile.key(file));
    }
  }

  void removeEntries(List<Long> positions) {
    for (long position : positions) {
      remove(Entry.key(position));
    }
  }
}
