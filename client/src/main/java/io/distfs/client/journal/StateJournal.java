package io.distfs.client.journal;

/**
 * Keeps records where they survive the death of this process. Each call is atomic, takes effect
 * before it returns, and waits for nothing. Thread-safe; calls nothing back.
 */
public interface StateJournal {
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
}
