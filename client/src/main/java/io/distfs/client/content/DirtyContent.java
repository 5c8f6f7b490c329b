package io.distfs.client.content;

import io.distfs.client.call.CompoundCall;
import io.distfs.client.journal.ReplayRecord;
import io.distfs.client.meta.MetaSession;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What was written to a file and is not committed: first in the buffer, then in batches on their
 * way. Confined to the lock of {@link FileContent}.
 *
 * <pre>
 *   write          take            stored             sending            over
 *   -----> buffer -----> LEAVING ---------> STORED ------------> SENT ---------> committed
 *            |            |  |                |  ^               |  |             or failed
 *            |            |  +--- sending ----|--|-------------> |  |
 *            |            |   (few bytes: in  |  +--- refused ---+  |
 *            |            |    the command)   |     (back to LEAVING|where none are stored)
 *            | discard    | lose              | lose                v
 *            v            v                   v                as the servers say
 *          gone          LOST: bytes before them are; fails at its turn
 * </pre>
 *
 * <p>The buffer holds either bytes with an offset or appended ones, whose place the server decides;
 * a write of the other kind begins a new one, so that all reaches the server in the order of the
 * writes. Appended bytes lie in the buffer from 0 on, in the file from {@link #shift} on: behind
 * all that is known, which is where they come to lie if nobody else appends.
 */
final class DirtyContent {
  /** A buffer beyond this begins to flush, wherever its bytes lie. */
  private static final long BUFFER_BYTES_MAX = 16 << 20;

  private static final int BLOCK = Extent.BLOCK_BYTES_MAX;

  private final InodeId inode;
  private final ChunkPool pool;
  private final CommittedContent committed;
  private final ChunkRecords records;
  private final WriteBuffer buffer = new WriteBuffer();
  private final FlushQueue queue = new FlushQueue();
  private @Nullable MetaSession session;
  private Timestamp mtime = Timestamp.EPOCH;
  private Timestamp ctime = Timestamp.EPOCH;
  private long sinceNanos;

  private boolean appending;
  private boolean editing;
  private long shift;

  DirtyContent(InodeId inode, ChunkPool pool, CommittedContent committed) {
    this.inode = inode;
    this.pool = pool;
    this.committed = committed;
    this.records = new ChunkRecords(inode, pool);
  }

  /** What has left the buffer. */
  FlushQueue queue() {
    return queue;
  }

  /** The session the newest bytes were written under, or null. */
  @Nullable MetaSession session() {
    return session;
  }

  /** Time of the last write or change. */
  Timestamp ctime() {
    return ctime;
  }

  /** The time of modification that the file is to have with these bytes. */
  Timestamp mtime() {
    return mtime;
  }

  /**
   * Takes all of the source, then takes out what makes whole blocks.
   *
   * @param origin null unless these are mapped pages that have to be merged, which share no batch
   *     with other writes
   */
  List<FlushBatch> write(
      long offset,
      ByteBuffer source,
      Deque<ByteBuffer> spare,
      FileContent.Writing writing,
      @Nullable CommittedContent origin) {
    int length = source.remaining();
    // A chunk is never cut, and a command takes so many segments.
    boolean full = buffer.isCrumbled(offset, length, Mutation.SEGMENTS_MAX);
    List<FlushBatch> batches = begin(false, full || editing != (origin != null), writing);
    if (origin == null) {
      buffer.write(offset, source, spare);
    } else {
      editing = true;
      buffer.write(
          offset, source, spare, (chunk, range, pages) -> edit(chunk, range, pages, origin));
    }
    journal(writing, offset, offset + length);
    for (long from = offset / BLOCK * BLOCK; from < offset + length; from += BLOCK) {
      if (buffer.covers(from, from + BLOCK)) {
        // What lies before it goes first: a crash leaves the beginning of a stream, without holes.
        while (buffer.hasBelow(from)) {
          batches.add(take(0, from));
        }
        batches.add(take(from, from + BLOCK));
        sinceNanos = buffer.end() <= offset + length ? writing.nanos() : sinceNanos;
      }
    }
    while (buffer.bytes() >= BUFFER_BYTES_MAX) {
      batches.add(take(0, Long.MAX_VALUE));
    }
    return batches;
  }

  private void edit(
      DirtyChunk chunk, Ranges.Range range, ByteBuffer pages, CommittedContent origin) {
    PageEdit edit = chunk.edit == null ? new PageEdit(chunk) : chunk.edit;
    chunk.edit = edit;
    ByteBuffer before = ByteBuffer.allocate(pages.remaining());
    edit.add(range, pages, overlay(range.from(), range.to(), before), before, origin);
  }

  /** Whether a range may have mapped pages that are not merged yet. */
  boolean hasEdits(long from, long to) {
    return (editing && buffer.hasChunk(from, to)) || queue.hasEdits(from, to);
  }

  /**
   * Takes all of the source as one record behind the end: it leaves in one batch, so that nothing
   * another client appends comes to lie within.
   *
   * @param size of the file as committed
   */
  List<FlushBatch> append(
      long size, ByteBuffer source, Deque<ByteBuffer> spare, FileContent.Writing writing) {
    List<FlushBatch> batches = begin(true, false, writing);
    if (buffer.bytes() + source.remaining() > BLOCK) {
      batches.addAll(takeAll());
      sinceNanos = writing.nanos();
    }
    long from = buffer.bytes();
    buffer.write(from, source, spare);
    place(size);
    journal(writing, from, buffer.bytes());
    if (buffer.bytes() == BLOCK) {
      batches.addAll(takeAll());
    }
    return batches;
  }

  /** Records a write to this range of the buffer, before any of it leaves. */
  private void journal(FileContent.Writing writing, long from, long to) {
    if (pool.journal().isOn() && from < to) {
      records.written(
          writing.session(),
          asRecord(),
          buffer.within(from, to),
          appending
              ? new ChunkRecords.Appended(
                  buffer.within(0, to).getFirst(), shift, CompoundCall.request())
              : null);
    }
  }

  ReplayRecord.DirtyFile asRecord() {
    Attributes known = committed.attributes();
    return new ReplayRecord.DirtyFile(
        inode,
        known == null ? 0 : known.version(),
        Math.max(committed.size(), end()),
        mtime,
        ctime,
        known == null ? null : known.uid());
  }

  /** A reservation moves the times too, and bytes that are committed later must not undo that. */
  void reserved(Timestamp time) {
    mtime = time;
    ctime = time;
  }

  /** Removes the records of what was discarded or lost, and of a batch that has ended. */
  void forgetRecords(@Nullable FlushBatch ended) {
    records.recordCuts();
    if (ended != null) {
      pool.journal().remove(FlushBatch.positions(List.of(ended)));
    }
  }

  private List<FlushBatch> begin(boolean append, boolean anew, FileContent.Writing writing) {
    List<FlushBatch> batches = appending == append && !anew ? new ArrayList<>() : takeAll();
    appending = append;
    editing &= !buffer.isEmpty();
    if (buffer.isEmpty()) {
      sinceNanos = writing.nanos();
      shift = 0;
    }
    session = writing.session();
    mtime = writing.time();
    ctime = writing.time();
    return batches;
  }

  /** Takes everything out of the buffer. */
  List<FlushBatch> takeAll() {
    List<FlushBatch> batches = new ArrayList<>();
    while (!buffer.isEmpty()) {
      batches.add(take(0, Long.MAX_VALUE));
    }
    return batches;
  }

  /** Empties the buffer into batches that are never sent; the caller releases them. */
  List<FlushBatch> detachAll() {
    List<FlushBatch> batches = new ArrayList<>();
    while (!buffer.isEmpty()) {
      batches.add(detach(0, Long.MAX_VALUE));
    }
    return batches;
  }

  /** Copies of the buffered bytes that {@link #loseFrom} would drop. They need no release. */
  List<FlushBatch> copiesFrom(long offset, FlushBatch.Written written) {
    WriteBuffer copy = appending ? new WriteBuffer() : buffer.copyFrom(offset);
    List<FlushBatch> batches = new ArrayList<>();
    while (!copy.isEmpty()) {
      List<DirtyChunk> chunks = copy.take(0, Long.MAX_VALUE, Mutation.SEGMENTS_MAX);
      batches.add(new FlushBatch(chunks, written, queue.tail(), new ChunkPool(0)));
    }
    return batches;
  }

  private FlushBatch take(long from, long to) {
    FlushBatch batch = detach(from, to);
    queue.add(batch);
    return batch;
  }

  private FlushBatch detach(long from, long to) {
    MetaSession writer = session;
    if (writer == null) {
      throw new IllegalStateException("inode " + inode + " has written bytes without a session");
    }
    List<DirtyChunk> chunks = buffer.take(from, to, Mutation.SEGMENTS_MAX);
    var written = new FlushBatch.Written(mtime, sinceNanos, writer, appending, shift);
    return new FlushBatch(chunks, written, queue.tail(), pool);
  }

  /** Attributes were changed after the bytes here were written, and come to the servers first. */
  void changed(Attributes.Times after, boolean setsMtime) {
    mtime = setsMtime ? after.mtime() : mtime;
    ctime = after.ctime();
    pool.journal().setTimes(inode, mtime, ctime);
  }

  /**
   * The attributes with what is here counted in, which is not nothing.
   *
   * @param bytesAdded how many of the bytes here lie where none are committed
   */
  Attributes merged(Attributes base, long bytesAdded) {

    Attributes.Content content = base.content();
    Attributes.Times times = base.times();
    return base.withContent(
            Math.max(base.size(), end()),
            new Attributes.Content(
                content.allocatedBytes() + bytesAdded, content.inlineBytes(), content.version()))
        .withTimes(
            new Attributes.Times(
                times.atime(), mtime, Timestamp.max(times.ctime(), ctime), times.btime()));
  }

  /**
   * Appended bytes that the server cannot have placed yet go behind all before them.
   *
   * @param size of the file as committed
   */
  void place(long size) {
    long end = queue.place(size);
    if (appending) {
      shift = end;
    }
  }

  /** Copies what is here of a range into the target, whose index 0 is the range's begin. */
  Ranges overlay(long from, long to, ByteBuffer target) {
    Ranges covered = new Ranges();
    Ranges.Range part = new Ranges.Range(from, to);
    queue.overlay(part, target, covered);
    buffer.overlay(shift, part, target, covered);
    return covered;
  }

  /**
   * First byte of a range that was appended and has no place yet, as the server has not told it;
   * {@code to} if there is none.
   */
  long floatingFrom(long from, long to) {
    long first = queue.floatingFrom(from, to);
    return appending && !buffer.isEmpty() && buffer.end() + shift > from
        ? Math.min(first, Math.max(from, shift))
        : first;
  }

  /** Which bytes are here, and may reach the servers. */
  Ranges ranges() {
    Ranges ranges = new Ranges();
    queue.addRanges(ranges);
    buffer.addRanges(shift, ranges);
    return ranges;
  }

  /** Drops bytes of the buffer from an offset on; how many. */
  long discardFrom(long offset) {
    long before = buffer.bytes();
    records.cut(buffer.within(Math.max(0, offset - shift), Long.MAX_VALUE));
    pool.release(buffer.discardFrom(Math.max(0, offset - shift)));

    return before - buffer.bytes();
  }

  /**
   * Gives up all that lies from an offset on and was not appended; how many bytes of the buffer, as
   * batches on their way fail by themselves.
   */
  long loseFrom(long offset, FsException reason) {
    queue.loseFrom(offset, reason).forEach(records::abandon);
    return appending ? 0 : discardFrom(offset);
  }

  /** Whether the oldest bytes in the buffer are at least so old. */
  boolean olderThan(long ageNanos, long nowNanos) {
    return !buffer.isEmpty() && nowNanos - sinceNanos >= ageNanos;
  }

  /** First byte after all that is here and may reach the servers; 0 if nothing does. */
  long end() {
    return Math.max(queue.end(), buffer.isEmpty() ? 0 : buffer.end() + shift);
  }

  /** Number of bytes here. */
  long bytes() {
    return buffer.bytes() + queue.bytes();
  }
}
