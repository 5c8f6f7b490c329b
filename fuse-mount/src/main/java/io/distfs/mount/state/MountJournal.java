package io.distfs.mount.state;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.distfs.client.journal.ReplayRecord;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import io.distfs.shared.libc.LibC;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The records and the write buffer in a {@link MountState}. Thread-safe.
 *
 * <p>The {@link ReplayRecord}s and the chunks lie beyond what a daemon of 0.4.0 maps. Such a daemon
 * turns the dirty marks into losses instead, so they count only if the last owner has kept them.
 */
public final class MountJournal implements StateJournal {
  static final long REPLAY_RECORDS = 2L << 30;
  private static final long CHUNKS = 4L << 30;

  /** As much as a buffer can address. */
  private static final long REPLAY_BYTES = CHUNKS - REPLAY_RECORDS - CHUNK_BYTES;

  /** Chunks are mapped so many at a time, as the write buffer grows. */
  private static final int REGION_CHUNKS = 1024;

  private static final int MADV_REMOVE = 9;
  private static final VarHandle WORD = JAVA_LONG.varHandle();

  private final Mapper file;
  private final MemorySegment incarnation;
  private final MemorySegment header;
  private final RecordSlots records;
  private final MemorySegment replayMemory;
  private final RecordSlots replayRecords;
  private final Map<Integer, MemorySegment> regions = new ConcurrentHashMap<>();

  /** Maps a range of the state, and extends the state if it is shorter. */
  interface Mapper {
    MemorySegment map(long offset, long bytes);
  }

  /**
   * Over the memory of the other records.
   *
   * @param incarnation the word with the owner's
   * @param header a word with one more than the last incarnation that has kept the replay records
   */
  MountJournal(Mapper file, MemorySegment incarnation, MemorySegment header, MemorySegment memory) {
    this.file = file;
    this.incarnation = incarnation;
    this.header = header;
    this.records = new RecordSlots(memory.asByteBuffer(), new RecordCodec());
    this.replayMemory = file.map(REPLAY_RECORDS, REPLAY_BYTES);
    this.replayRecords = new RecordSlots(replayMemory.asByteBuffer(), new ReplayCodec());
  }

  /** Reads all records, and continues from them. EBADMSG. */
  public List<StateRecord> load() {
    List<StateRecord> all = new ArrayList<>(records.load());
    if (isKept()) {
      all.addAll(replayRecords.load());
    }
    return all;
  }

  private boolean isKept() {
    return (long) WORD.getVolatile(header, 0L) > (long) WORD.getVolatile(incarnation, 0L);
  }

  @Override
  public void put(StateRecord record) {
    (record instanceof ReplayRecord ? replayRecords : records).put(record);
  }

  @Override
  public void remove(StateRecord.Key key) {
    (ReplayRecord.class.isAssignableFrom(key.type()) ? replayRecords : records).remove(key);
  }

  @Override
  public ByteBuffer chunk(int index) {
    return memoryOf(index).asByteBuffer();
  }

  private MemorySegment memoryOf(int index) {
    long regionBytes = (long) REGION_CHUNKS * CHUNK_BYTES;
    return regions
        .computeIfAbsent(
            index / REGION_CHUNKS, region -> file.map(CHUNKS + region * regionBytes, regionBytes))
        .asSlice((long) (index % REGION_CHUNKS) * CHUNK_BYTES, CHUNK_BYTES);
  }

  @Override
  public void discardChunk(int index) {
    replayRecords.whileWritable(() -> discard(memoryOf(index)));
  }

  @Override
  public void trim() {
    replayRecords.whileWritable(
        () -> {
          long used = Math.ceilDiv(replayRecords.dropFreeTail(), CHUNK_BYTES) * (long) CHUNK_BYTES;
          discard(replayMemory.asSlice(used));
        });
  }

  private static void discard(MemorySegment pages) {
    LibC.MADVISE.call(pages, pages.byteSize(), MADV_REMOVE);
  }

  /** Grows with every write of a record that a quiesced mount passes on. */
  public long changes() {
    return records.changes();
  }

  /** This process is the owner, and is about to record this incarnation. */
  void begin(long next, long fileBytes) {
    if (!isKept()) {
      discard(replayMemory);
    }
    WORD.setVolatile(header, 0L, next + 1);
    discardUnusedChunks(
        replayRecords.load(), fileBytes); // anew: the last owner may have trimmed the slots
    replayRecords.beginWriting();
    records.beginWriting();
  }

  /** The free chunks of a predecessor would stay resident: no pool knows them. */
  private void discardUnusedChunks(List<StateRecord> kept, long fileBytes) {
    BitSet used = new BitSet();
    for (StateRecord record : kept) {
      if (record instanceof ReplayRecord.Chunk chunk) {
        used.set(chunk.index());
      }
    }
    for (int index = 0; CHUNKS + (long) index * CHUNK_BYTES < fileBytes; index++) {
      if (!used.get(index)) {
        discard(memoryOf(index));
      }
    }
  }

  /** Ends all writing, unless there was a write after that count. */
  boolean endWriting(long expectedChanges) {
    boolean hasEnded = records.endWriting(expectedChanges);
    if (hasEnded) {
      replayRecords.endWriting();
    }
    return hasEnded;
  }
}
