package io.distfs.client.vfs;

import io.distfs.client.journal.ReplayRecord;
import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** A journal that a test can pass to a successor. */
final class MemoryJournal implements StateJournal {
  private final Map<StateRecord.Key, StateRecord> records = new ConcurrentHashMap<>();
  private final Map<Integer, ByteBuffer> chunks = new ConcurrentHashMap<>();

  /** Sees each record after it is written. */
  volatile Consumer<StateRecord> onPut = _ -> {};

  Map<StateRecord.Key, StateRecord> records() {
    return records;
  }

  /** What a successor would find now. The threads of the old daemon cannot change it. */
  synchronized MemoryJournal copy() {
    MemoryJournal copy = new MemoryJournal();
    copy.records.putAll(records);
    chunks.forEach((index, bytes) -> copy.chunk(index).put(0, bytes, 0, CHUNK_BYTES));
    return copy;
  }

  /** As {@link #copy}, of a daemon of 0.4.0. */
  MemoryJournal copyWithoutReplay() {
    MemoryJournal copy = copy();
    copy.records.values().removeIf(ReplayRecord.class::isInstance);
    return copy;
  }

  @Override
  public synchronized void put(StateRecord record) {
    records.put(record.key(), record);
    onPut.accept(record);
  }

  @Override
  public synchronized void remove(StateRecord.Key key) {
    records.remove(key);
  }

  @Override
  public ByteBuffer chunk(int index) {
    return chunks.computeIfAbsent(index, _ -> ByteBuffer.allocateDirect(CHUNK_BYTES));
  }
}
