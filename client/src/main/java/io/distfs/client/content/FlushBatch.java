package io.distfs.client.content;

import io.distfs.client.block.BlockBuffers;
import io.distfs.client.meta.MetaSession;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.Segment;
import io.distfs.shared.fs.SegmentDigest;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.transport.Payload;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Written bytes on their way: at most a block's worth, committed by one command, which may commit
 * others with it. Immutable but for how far it has come, which {@link FlushQueue} alone changes.
 * The memory goes back to the pool when the batch is over and nothing sends from it.
 *
 * <p>Appended bytes are one range from 0 on; where that lies in the file is decided by the server.
 * Until it has told, they are taken to lie behind everything known, moved there by {@link #shift}.
 */
public final class FlushBatch {
  private final List<DirtyChunk> chunks;
  private final List<Ranges.Range> ranges;
  private final int bytes;
  private final Written written;
  private final CompletableFuture<Void> turn;
  private final CompletableFuture<Void> over = new CompletableFuture<>();
  private final ChunkPool pool;
  private final AtomicInteger owners = new AtomicInteger(1);

  /** How far it has come. Guarded by the file's lock, as {@link #shift} and {@link #lost} are. */
  Stage stage = Stage.LEAVING;

  /** What the place in the file is more than {@link #ranges} say. */
  long shift;

  /** Why it is {@link Stage#LOST}. */
  @Nullable FsException lost;

  /** Where its bytes are, in order, once all are on the servers. */
  volatile List<Stored> stored = List.of();

  private FlushBatch memoryOwner = this;
  private @Nullable List<Segment> replaced;
  private volatile boolean patient;

  volatile boolean refused;
  private volatile boolean leased;

  /** Whether its bytes were handed over as undeliverable. Guarded by the file's lock. */
  boolean surrendered;

  /** Whether its bytes are left to the replay of the journal. Guarded by the file's lock. */
  boolean isReplayed;

  /** See {@link #noteQueued}. */
  volatile boolean isQueued;

  /** See {@link #noteUnacknowledged}. */
  volatile boolean isUnacknowledged;

  /** How its command ended. Its own thread looks at its turn, when another may have set it. */
  volatile @Nullable Outcome outcome;

  FlushBatch(
      List<DirtyChunk> chunks, Written written, CompletableFuture<Void> turn, ChunkPool pool) {
    this.chunks = chunks;
    this.written = written;
    this.shift = written.shift;
    this.turn = turn;
    this.pool = pool;
    Ranges joined = joined(chunks);
    this.ranges = joined.all();
    this.bytes = (int) joined.bytes();
  }

  /** How far written bytes have come, see {@link DirtyContent}. */
  enum Stage {
    LEAVING,
    STORED,
    SENT,
    LOST
  }

  /**
   * The end of a command.
   *
   * @param failure null if it was carried out
   */
  public record Outcome(@Nullable FsException failure) {}

  /** A block on the servers, and the segments of the file that it holds. Immutable. */
  public record Stored(BlockInfo block, List<Segment> extents) {
    public Stored {
      extents = List.copyOf(extents);
    }
  }

  /**
   * How and when the bytes were written.
   *
   * @param sinceNanos when the first of them were
   * @param append whether they lie behind the end of the file, wherever that is
   */
  public record Written(
      Timestamp time, long sinceNanos, MetaSession session, boolean append, long shift) {}

  /** It goes on until it is committed or its session is over, however long the servers are away. */
  public void bePatient() {
    patient = true;
  }

  /** It left the buffer under a write lease, so its writers have not waited for it. */
  public void noteLeased() {
    leased = true;
  }

  /** Its writers get its failure themselves, so that is no loss. */
  public void noteUnacknowledged() {
    isUnacknowledged = true;
  }

  /** A change in the write-behind queue has its bytes, and answers for their journal records. */
  public void noteQueued() {
    isQueued = true;
  }

  /** Whether it was given up with a session whose changes are replayed. Under the file's lock. */
  public boolean isReplayed() {
    return isReplayed;
  }

  /** The journal positions of the chunks of these batches, in the order of their bytes. */
  public static List<Long> positions(List<FlushBatch> batches) {
    List<Long> positions = new ArrayList<>();
    for (FlushBatch batch : batches) {
      for (DirtyChunk chunk : batch.chunks) {
        if (chunk.position != 0) {
          positions.add(chunk.position);
        }
      }
    }
    return positions;
  }

  /** See {@link #noteLeased}. */
  public boolean wasLeased() {
    return leased;
  }

  /** Whether it has failed because the servers refused it, rather than did not respond. */
  public boolean wasRefused() {
    return refused;
  }

  /** Whether it has no deadline. */
  public boolean isPatient() {
    return patient;
  }

  /** How and when its bytes were written. */
  public Written written() {
    return written;
  }

  /** The session that wrote them. */
  public MetaSession session() {
    return written.session;
  }

  /** Whether they lie behind the end of the file, wherever that is. */
  public boolean isAppend() {
    return written.append;
  }

  /** Whether they are mapped pages that have to be merged. */
  public boolean hasEdits() {
    return chunks.getFirst().edit != null;
  }

  /** For those pages, in order. */
  public List<PageEdit> edits() {
    return chunks.stream().map(chunk -> Objects.requireNonNull(chunk.edit)).toList();
  }

  /**
   * A batch to commit in place of this one, at its turn. It is in no queue, and needs no release.
   *
   * @param parts the bytes that it has; at least one
   * @param merged other bytes for some {@linkplain PageEdit#ranges ranges}
   * @param replaced what its ranges must still hold at the commit; null for no condition
   */
  public FlushBatch withBytes(
      Ranges parts, Map<Ranges.Range, ByteBuffer> merged, @Nullable List<Segment> replaced) {
    List<DirtyChunk> copies = new ArrayList<>();
    for (DirtyChunk chunk : chunks) {
      List<Ranges.Range> kept = parts.within(chunk.base, chunk.base + ChunkPool.CHUNK_BYTES);
      if (kept.stream().anyMatch(merged::containsKey)) {
        var copy = new DirtyChunk(chunk.base, ByteBuffer.allocate(ChunkPool.CHUNK_BYTES));
        kept.forEach(
            range -> copy.write(range.from(), merged.getOrDefault(range, chunk.view(range))));
        copies.add(copy);
      } else if (!kept.isEmpty()) {
        var same = new DirtyChunk(chunk.base, chunk.memory);
        kept.forEach(range -> same.ranges.add(range.from(), range.to()));
        copies.add(same);
      }
    }
    FlushBatch other = new FlushBatch(copies, written, turn, pool);
    other.memoryOwner = this;
    other.patient = patient;
    other.replaced = replaced;
    return other;
  }

  /** Whether {@link #withBytes} has made it. The journal then has no records of its bytes. */
  public boolean isCopy() {
    return !memoryOwner.equals(this);
  }

  /** The condition for a command with these of its segments, or null. */
  public @Nullable Long replacedBy(List<Segment> segments) {
    if (replaced == null) {
      return null;
    }
    SegmentDigest digest = new SegmentDigest();
    for (Segment segment : segments) {
      replaced.forEach(old -> digest.add(old, segment.offset(), segment.end()));
    }
    return digest.value();
  }

  /** Which bytes it has, as if it were not appended. */
  public List<Ranges.Range> ranges() {
    return ranges;
  }

  /** Number of bytes. */
  public int bytes() {
    return bytes;
  }

  /** Ends, never exceptionally, when the batch before it in its file is over. */
  public CompletableFuture<Void> turn() {
    return turn;
  }

  /** Ends, never exceptionally, when this one is committed, is a dirty change, or has failed. */
  public CompletableFuture<Void> over() {
    return over;
  }

  /** Where its bytes are, in order; empty unless all are in blocks on the servers. */
  public List<Stored> stored() {
    return stored;
  }

  /** How its command ended; null if it has not. */
  public @Nullable Outcome outcome() {
    return outcome;
  }

  /**
   * Some of the bytes, counted in order of file offset, as the data of a block; the caller closes
   * it.
   */
  public Payload payload(int from, int length) {
    ByteBuffer[] part = BlockBuffers.slice(views().toArray(ByteBuffer[]::new), from, length);
    memoryOwner.owners.incrementAndGet();
    return Payload.of(memoryOwner::release, part);
  }

  /** The bytes that a block holds, which are those from there on. */
  public Stored in(BlockInfo block, int from) {
    return new Stored(block, extents(ranges, from, block));
  }

  /** How many segments a command needs for them, once they are on the servers. */
  public int segments() {
    List<Stored> known = stored;
    return known.isEmpty()
        ? ranges.size()
        : known.stream().mapToInt(each -> each.extents().size()).sum();
  }

  /** Where in the file a byte belongs. */
  public long placeOf(int at, long shift) {
    return cut(ranges, at, 1).getFirst().from() + shift;
  }

  /** Where in the file the bytes belong. */
  public List<ByteRange> places(long shift) {
    return ranges.stream()
        .map(range -> new ByteRange(range.from() + shift, range.bytes()))
        .toList();
  }

  /**
   * Segments that place bytes of ranges, one after the other, in a block.
   *
   * @param from how many bytes of the ranges come before those in the block
   */
  public static List<Segment> extents(List<Ranges.Range> ranges, int from, BlockInfo block) {
    List<Segment> extents = new ArrayList<>(ranges.size());
    int at = 0;
    for (Ranges.Range range : cut(ranges, from, block.logicalLength())) {
      extents.add(new Extent(range.from(), (int) range.bytes(), block.block(), at));
      at += (int) range.bytes();
    }
    return extents;
  }

  /** The bytes as inline segments, copied. */
  public List<Segment> inlineSegments() {
    List<Segment> segments = new ArrayList<>(ranges.size());
    for (Ranges.Range range : ranges) {
      byte[] copy = new byte[(int) range.bytes()];
      WriteBuffer.overlay(chunks, 0, range, ByteBuffer.wrap(copy), new Ranges());
      segments.add(new InlineSegment(range.from(), ByteString.wrap(copy)));
    }
    return segments;
  }

  /** Copies what is here of a range of the file into the target, as {@link WriteBuffer}. */
  void overlay(Ranges.Range part, ByteBuffer target, Ranges covered) {
    WriteBuffer.overlay(chunks, shift, part, target, covered);
  }

  /** First byte after all of them, in the file. Under the file's lock. */
  long end() {
    return ranges.getLast().to() + shift;
  }

  /** Gives up one hold on the memory. */
  public void release() {
    if (owners.decrementAndGet() == 0) {
      List<ByteBuffer> memory = new ArrayList<>(chunks.size());
      for (DirtyChunk chunk : chunks) {
        memory.add(chunk.memory);
      }
      pool.release(memory);
    }
  }

  private List<ByteBuffer> views() {
    List<ByteBuffer> views = new ArrayList<>();
    for (DirtyChunk chunk : chunks) {
      for (Ranges.Range range :
          chunk.ranges.within(chunk.base, chunk.base + ChunkPool.CHUNK_BYTES)) {
        views.add(chunk.view(range));
      }
    }
    return views;
  }

  /** So many bytes of ranges, laid one after the other, without the first ones. */
  private static List<Ranges.Range> cut(List<Ranges.Range> ranges, int from, int length) {
    List<Ranges.Range> cut = new ArrayList<>(ranges.size());
    long at = -from;
    for (Ranges.Range range : ranges) {
      long begin = Math.max(0, at);
      long end = Math.min(length, at + range.bytes());
      if (begin < end) {
        cut.add(new Ranges.Range(range.from() + begin - at, range.from() + end - at));
      }
      at += range.bytes();
    }
    return cut;
  }

  private static Ranges joined(List<DirtyChunk> chunks) {
    Ranges all = new Ranges();
    for (DirtyChunk chunk : chunks) {
      for (Ranges.Range range :
          chunk.ranges.within(chunk.base, chunk.base + ChunkPool.CHUNK_BYTES)) {
        all.add(range.from(), range.to());
      }
    }
    return all;
  }
}
