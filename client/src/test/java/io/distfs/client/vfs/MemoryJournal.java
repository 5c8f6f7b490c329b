package io.distfs.client.vfs;

import io.distfs.client.journal.StateJournal;
import io.distfs.client.journal.StateRecord;
import java.util.Map;

/** A journal that a test can pass to a successor. */
record MemoryJournal(Map<StateRecord.Key, StateRecord> records) implements StateJournal {
  @Override
  public void put(StateRecord record) {
    records.put(record.key(), record);
  }

  @Override
  public void remove(StateRecord.Key key) {
    records.remove(key);
  }
}
