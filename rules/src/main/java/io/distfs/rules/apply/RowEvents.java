package io.distfs.rules.apply;

import io.distfs.rules.query.StoragePolicy;
import io.distfs.rules.query.StoredExtents;
import io.distfs.rules.row.HistoryKey;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.SegmentScan;
import io.distfs.rules.row.StoredSettings;
import io.distfs.rules.row.Table;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.setting.SettingsOwner;
import java.util.List;

/** Derives {@link DataEvent}s from the rows that a log entry has changed. Stateless. */
final class RowEvents {
  private static final List<Table> TABLES =
      List.of(Table.EXTENT, Table.INLINE, Table.HISTORY, Table.ALIAS);

  private RowEvents() {}

  static void collect(MetaTransaction transaction, List<DataEvent> events) {
    for (Table table : TABLES) {
      for (MetaStore.Change change : transaction.changes(table)) {
        byte[] row = change.value();
        if (row != null) {
          stored(table, change.key(), row, events);
        }
      }
    }
    for (MetaStore.Change change : transaction.changes(Table.SETTINGS)) {
      SettingsOwner owner = StoredSettings.owner(change.key());
      if (StoragePolicy.differ(
          new StoredSettings(transaction.base()).own(owner),
          new StoredSettings(transaction).own(owner))) {
        events.add(new DataEvent.PolicyChanged(new InodeId(owner.id())));
      }
    }
  }

  private static void stored(Table table, byte[] key, byte[] row, List<DataEvent> events) {
    long id = Keys.numberAt(key, 0);
    if (table == Table.EXTENT) {
      events.add(new DataEvent.ExtentStored(new InodeId(id), StoredExtents.decode(key, row)));
    } else if (table == Table.INLINE) {
      events.add(new DataEvent.SegmentStored(new InodeId(id), SegmentScan.lastByte(key)));
    } else if (table == Table.ALIAS) {
      events.add(new DataEvent.OwnersChanged(new BlockId(id)));
    } else if (HistoryKey.table(key) == Table.EXTENT || HistoryKey.table(key) == Table.INLINE) {
      events.add(
          new DataEvent.SegmentStored(
              new InodeId(id), SegmentScan.lastByte(HistoryKey.liveKey(key))));
    }
  }
}
