package io.distfs.rules.row;

import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.setting.Setting;
import io.distfs.shared.store.BackupId;
import io.distfs.shared.store.BackupNote;
import io.distfs.shared.store.BackupRecord;
import io.distfs.shared.store.BackupState;
import io.distfs.shared.store.Store;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The locks, records and notes of backups, in {@link Table#STORE}. Thread-safe if its reader is.
 */
public final class BackupTable {
  public static final byte[] KEY_SHOWN_ROW = Keys.tagged(5, 0);
  private static final int LOCK_TAG = 6;
  private static final int RECORD_TAG = 7;
  private static final int NOTE_TAG = 8;
  private static final int RECORD_BYTES = 49;
  private static final int NOTE_BYTES = 17;

  private final MetaReader reader;
  private final Records records;

  /** A record, and the cluster that made it: {@code recover} keeps the rows, but not the UUID. */
  public record Row(ClusterId writer, BackupRecord backup) {
    public byte[] encode() {
      return new ValueWriter(StoreTable.VERSION, RECORD_BYTES)
          .i64(writer.value().getMostSignificantBits())
          .i64(writer.value().getLeastSignificantBits())
          .i64(backup.store().number())
          .i64(backup.id().seconds())
          .i32(backup.id().salt())
          .i64(backup.directory().value())
          .i32(backup.trees())
          .u8(backup.isFinal() ? 1 : 0)
          .toBytes();
    }

    public static Row decode(byte[] value) {
      ValueReader in = new ValueReader("backup record", StoreTable.VERSION, value);
      Row row =
          new Row(
              new ClusterId(new UUID(in.i64(), in.i64())),
              new BackupRecord(
                  StorageClass.store(in.i64()),
                  new BackupId(in.i64(), in.i32()),
                  new InodeId(in.i64()),
                  in.i32(),
                  in.u8() != 0));
      in.end();
      return row;
    }
  }

  /** Over a view of the state. */
  public BackupTable(MetaReader reader) {
    this.reader = reader;
    this.records = new Records(reader);
  }

  /** With the records of this cluster only. */
  public BackupState state() {
    ClusterId own = records.clusterMap().cluster();
    return new BackupState(
        own,
        records.applied().index(),
        reader.get(Table.STORE, KEY_SHOWN_ROW) != null,
        rows().stream().filter(row -> row.writer().equals(own)).map(Row::backup).toList());
  }

  /** The open session that has locked this store, or one that may be another way to its bucket. */
  public @Nullable SessionIdentity holder(Store store) {
    for (StoreRecord each : new StoreTable(reader).all()) {
      Store other = each.store();
      byte[] lock = reader.get(Table.STORE, lockRow(other.id()));
      if (lock != null
          && other.prefix().equals(store.prefix())
          && other.access().bucket().equals(store.access().bucket())) {
        var session = new SessionId(new ValueReader("backup lock", StoreTable.VERSION, lock).i64());
        if (records.session(session) != null) {
          return records.identity(session);
        }
      }
    }
    return null;
  }

  public List<Row> rows() {
    List<Row> all = new ArrayList<>();
    try (MetaReader.Cursor rows =
        reader.scan(Table.STORE, Keys.tagged(RECORD_TAG, 0), Keys.tagged(RECORD_TAG + 1, 0))) {
      while (rows.next()) {
        all.add(Row.decode(rows.value()));
      }
    }
    return all;
  }

  /** An empty one if nothing was noted. */
  public BackupNote note(BackupId id) {
    byte[] value = reader.get(Table.STORE, noteRow(id));
    if (value == null) {
      return BackupNote.empty(id);
    }
    ValueReader in = new ValueReader("backup note", StoreTable.VERSION, value);
    var note = new BackupNote(id, BackupNote.factsOf(in.u8()), in.i64(), in.i64());
    in.end();
    return note;
  }

  /** One for each record of this cluster. */
  public List<BackupNote> notes() {
    return state().records().stream().map(record -> note(record.id())).toList();
  }

  /** The store that each scheduled directory is backed up to. */
  public Map<InodeId, StorageClass.InStore> schedules() {
    Map<InodeId, StorageClass.InStore> all = new LinkedHashMap<>();
    new StoredSettings(reader)
        .forEach(
            (owner, values) -> {
              Long store = values.get(Setting.BACKUP);
              if (store != null) {
                all.put(new InodeId(owner.id()), StorageClass.store(store));
              }
            });
    return all;
  }

  public static byte[] encode(BackupNote note) {
    return new ValueWriter(StoreTable.VERSION, NOTE_BYTES)
        .u8(note.bits())
        .i64(note.checkedSeconds())
        .i64(note.abandonedSeconds())
        .toBytes();
  }

  public static byte[] noteRow(BackupId id) {
    return Keys.tagged(NOTE_TAG, id.seconds(), Integer.toUnsignedLong(id.salt()));
  }

  public static byte[] lockRow(StorageClass.InStore store) {
    return Keys.tagged(LOCK_TAG, store.number());
  }

  public static byte[] recordRow(BackupId id) {
    return Keys.tagged(RECORD_TAG, id.seconds(), Integer.toUnsignedLong(id.salt()));
  }
}
