package io.distfs.client.content;

import io.distfs.client.journal.ChangeJournal;
import io.distfs.client.journal.ReplayRecord;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.id.InodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps the journal in step with the chunks of one file. Confined to the lock of that file. */
final class ChunkRecords {
  private final InodeId inode;
  private final ChunkPool pool;
  private final ChangeJournal journal;
  private final List<DirtyChunk> cut = new ArrayList<>();
  private final List<FlushBatch> abandoned = new ArrayList<>();

  ChunkRecords(InodeId inode, ChunkPool pool) {
    this.inode = inode;
    this.pool = pool;
    this.journal = pool.journal();
  }

  /**
   * An append in the buffer.
   *
   * @param first the chunk with its first byte
   * @param offset where it is expected to land
   * @param request the kernel's request that has just added to it, or 0
   */
  record Appended(DirtyChunk first, long offset, long request) {}

  /** These chunks, in ascending order, have just taken a write. */
  void written(
      ChangeJournal.Author author,
      ReplayRecord.DirtyFile file,
      Collection<DirtyChunk> chunks,
      @Nullable Appended appended) {
    List<ReplayRecord.Chunk> records = new ArrayList<>(chunks.size());
    for (DirtyChunk chunk : chunks) {
      if (chunk.position == 0) {
        chunk.position = journal.nextPosition();
        chunk.index = pool.retain(chunk.memory);
      }
      if (appended != null) {
        chunk.append =
            new ReplayRecord.Append(
                appended.first.position,
                appended.offset,
                records.isEmpty() ? appended.request : 0,
                journal.nextPosition());
      }
      records.add(recordOf(chunk));
    }
    journal.addWrite(author, file, records);
  }

  /** These chunks may have lost bytes. That is recorded by {@link #recordCuts}. */
  void cut(Collection<DirtyChunk> chunks) {
    chunks.stream().filter(chunk -> chunk.position != 0).forEach(cut::add);
  }

  /** This batch will not be sent. That is recorded by {@link #recordCuts}. */
  void abandon(FlushBatch batch) {
    abandoned.add(batch);
  }

  /** Only once the loss is recorded: until then a successor has to send those bytes. */
  void recordCuts() {
    for (DirtyChunk chunk : cut.reversed()) {
      if (chunk.ranges.isEmpty()) {
        journal.remove(List.of(chunk.position));
      } else {
        journal.shorten(recordOf(chunk));
      }
    }
    journal.remove(FlushBatch.positions(abandoned).reversed());
    cut.clear();
    abandoned.clear();
  }

  private ReplayRecord.Chunk recordOf(DirtyChunk chunk) {
    List<ByteRange> ranges = new ArrayList<>(chunk.ranges.count());
    chunk.ranges.all().forEach(range -> ranges.add(new ByteRange(range.from(), range.bytes())));
    return new ReplayRecord.Chunk(
        chunk.position, inode, chunk.index, chunk.base, ranges, chunk.edit != null, chunk.append);
  }
}
