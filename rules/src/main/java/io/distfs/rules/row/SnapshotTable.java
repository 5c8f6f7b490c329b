package io.distfs.rules.row;

import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.SnapshotInfo;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.id.SnapshotIds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rows of {@link Table#SNAPSHOT}: one record per snapshot, and indexes whose values are its
 * number. Stateless.
 *
 * <pre>
 *   1 | slot                           record
 *   2 | directory | 2^63 - 1 - number  live snapshots, newest first
 *   3 | directory | name               live named snapshots
 *   4 | session | number               live temporary snapshots
 *   5 | number                         deleted snapshots; the value also has the next pin to purge
 *   6 | number                         see {@link UnflushedMounts}
 * </pre>
 */
public final class SnapshotTable {
  private static final int RECORD = 1;
  private static final int BY_DIRECTORY = 2;
  private static final int BY_NAME = 3;
  private static final int BY_SESSION = 4;
  private static final int DELETED = 5;
  private static final int VERSION = 1;

  private SnapshotTable() {}

  public static @Nullable SnapshotRecord inSlot(MetaReader reader, int slot) {
    byte[] value = reader.get(Table.SNAPSHOT, Keys.tagged(RECORD, slot));
    return value == null ? null : SnapshotRecord.decode(value);
  }

  public static SnapshotRecord existing(MetaReader reader, long number) {
    SnapshotRecord snapshot = inSlot(reader, SnapshotIds.slot(number));
    if (snapshot == null || snapshot.number() != number) {
      throw new CorruptStateException(
          "a row references snapshot " + number + ", which does not exist");
    }
    return snapshot;
  }

  public static @Nullable SnapshotRecord named(
      MetaReader reader, InodeId directory, FileName name) {
    byte[] value = reader.get(Table.SNAPSHOT, key(BY_NAME, directory.value(), name.bytes()));
    return value == null ? null : existing(reader, number(value));
  }

  /** The newest live snapshot of this very directory with at most that number; 0 if none. */
  public static long newest(MetaReader reader, InodeId directory, long high) {
    return first(reader, directoryKey(directory, high), directoryKey(directory, 0));
  }

  public static boolean hasAny(MetaReader reader, InodeId directory) {
    return SnapshotCounters.read(reader).live() > 0
        && newest(reader, directory, Long.MAX_VALUE) > 0;
  }

  public static boolean hasNamed(MetaReader reader, InodeId directory) {
    byte[] prefix = Keys.tagged(BY_NAME, directory.value());
    return first(reader, prefix, Keys.afterPrefix(prefix)) > 0;
  }

  /** The oldest snapshot that waits to be purged; 0 if none. */
  public static long firstDeleted(MetaReader reader) {
    return first(reader, Keys.tagged(DELETED, 0), Keys.tagged(DELETED + 1, 0));
  }

  /** The named snapshots of a directory, oldest first. */
  public static List<SnapshotInfo> namedOf(MetaReader reader, InodeId directory) {
    return listed(records(reader, Keys.tagged(BY_NAME, directory.value())));
  }

  /** Those that are live and named, oldest first. */
  public static List<SnapshotInfo> listed(List<SnapshotRecord> records) {
    List<SnapshotInfo> listed = new ArrayList<>();
    for (SnapshotRecord one : records) {
      if (one.name() != null && !one.isDeleted()) {
        listed.add(
            new SnapshotInfo(
                one.number(), one.directory(), one.name(), one.created(), one.heldBytes()));
      }
    }
    listed.sort(Comparator.comparingLong(SnapshotInfo::number));
    return listed;
  }

  public static List<SnapshotRecord> temporaryOf(MetaReader reader, SessionId session) {
    return records(reader, Keys.tagged(BY_SESSION, session.value()));
  }

  /** Every record, deleted snapshots included. */
  public static List<SnapshotRecord> all(MetaReader reader) {
    return values(reader, new byte[] {RECORD}).stream().map(SnapshotRecord::decode).toList();
  }

  /** Adds a record and its index rows. */
  public static void add(MetaTransaction transaction, SnapshotRecord snapshot) {
    put(transaction, snapshot);
    for (byte[] key : indexKeys(snapshot)) {
      transaction.put(Table.SNAPSHOT, key, indexValue(snapshot.number(), Keys.FIRST));
    }
  }

  /** Removes a record and its index rows. */
  public static void remove(MetaTransaction transaction, SnapshotRecord snapshot) {
    transaction.delete(Table.SNAPSHOT, recordKey(snapshot));
    indexKeys(snapshot).forEach(key -> transaction.delete(Table.SNAPSHOT, key));
  }

  /** Updates a record whose index rows stay as they are. */
  public static void put(MetaTransaction transaction, SnapshotRecord snapshot) {
    transaction.put(Table.SNAPSHOT, recordKey(snapshot), snapshot.encode());
  }

  /** The history key from which a purge continues; null unless the snapshot waits for one. */
  public static byte @Nullable [] purgePosition(MetaReader reader, long number) {
    byte[] value = reader.get(Table.SNAPSHOT, Keys.tagged(DELETED, number));
    if (value == null) {
      return null;
    }
    ValueReader in = new ValueReader("purge position", VERSION, value);
    long _ = in.i64();
    return in.rest();
  }

  public static void setPurgePosition(MetaTransaction transaction, long number, byte[] historyKey) {
    transaction.put(Table.SNAPSHOT, Keys.tagged(DELETED, number), indexValue(number, historyKey));
  }

  public static List<byte[]> indexKeys(SnapshotRecord snapshot) {
    if (snapshot.isDeleted()) {
      return List.of(Keys.tagged(DELETED, snapshot.number()));
    }
    return List.of(
        directoryKey(snapshot.directory(), snapshot.number()),
        snapshot.name() == null
            ? key(BY_SESSION, snapshot.taker().value(), Keys.of(snapshot.number()))
            : key(BY_NAME, snapshot.directory().value(), snapshot.name().bytes()));
  }

  /** The snapshot that an index row refers to. */
  public static long number(byte[] indexValue) {
    return new ValueReader("snapshot index", VERSION, indexValue).i64();
  }

  private static byte[] indexValue(long number, byte[] rest) {
    return new ValueWriter(VERSION, Long.BYTES + rest.length).i64(number).rest(rest).toBytes();
  }

  private static long first(MetaReader reader, byte[] from, byte[] to) {
    try (MetaReader.Cursor cursor = reader.scan(Table.SNAPSHOT, from, to)) {
      return cursor.next() ? number(cursor.value()) : 0;
    }
  }

  private static List<SnapshotRecord> records(MetaReader reader, byte[] indexPrefix) {
    return values(reader, indexPrefix).stream()
        .map(value -> existing(reader, number(value)))
        .toList();
  }

  private static List<byte[]> values(MetaReader reader, byte[] prefix) {
    List<byte[]> values = new ArrayList<>();
    try (MetaReader.Cursor cursor = reader.scan(Table.SNAPSHOT, prefix, Keys.afterPrefix(prefix))) {
      while (cursor.next()) {
        values.add(cursor.value());
      }
    }
    return values;
  }

  private static byte[] recordKey(SnapshotRecord snapshot) {
    return Keys.tagged(RECORD, SnapshotIds.slot(snapshot.number()));
  }

  private static byte[] directoryKey(InodeId directory, long number) {
    return key(BY_DIRECTORY, directory.value(), Keys.of(Long.MAX_VALUE - number));
  }

  private static byte[] key(int tag, long id, byte[] rest) {
    return ByteBuffer.allocate(1 + Long.BYTES + rest.length)
        .put((byte) tag)
        .putLong(id)
        .put(rest)
        .array();
  }
}
