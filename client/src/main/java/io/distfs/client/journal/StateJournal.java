package io.distfs.client.journal;

import java.lang.foreign.Arena;
import java.nio.ByteBuffer;

/**
 * Keeps records where they survive the death of this process. Each call is atomic, takes effect
 * before it returns, and waits for nothing. Thread-safe; calls nothing back.
 */
public interface StateJournal {
  /** The size of a {@link #chunk}. */
  int CHUNK_BYTES = 64 << 10;

  /** For a client that has no successor. */
  StateJournal NONE =
      new StateJournal() {
        @Override
        public void put(StateRecord record) {}

        @Override
        public void remove(StateRecord.Key key) {}
      };

  /** Adds a record, or replaces the one with its key. */
  void put(StateRecord record);

  /** Does nothing if there is no such record. */
  void remove(StateRecord.Key key);

  /**
   * Memory for the write buffer. A successor gets the same bytes for the same index, unless this is
   * a journal without successors.
   */
  default ByteBuffer chunk(int index) {
    return Arena.ofAuto().allocate(CHUNK_BYTES, 4096).asByteBuffer();
  }

  /** Gives the memory of an unused chunk back to the system. */
  default void discardChunk(int index) {}

  /** Gives back what a burst of records has taken. */
  default void trim() {}
}
