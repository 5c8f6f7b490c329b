package io.distfs.rules.row;

import java.nio.ByteBuffer;

/**
 * A row of {@link Table#PIN}: it files a history row under the newest snapshot that needs it, so
 * that deleting a snapshot visits only what it may free.
 *
 * @param birth of the history row
 * @param bytes of file data that the history row holds
 */
public record Pin(long birth, int bytes) {
  private static final int VERSION = 1;

  /** The pin of a history row. */
  public static Pin of(byte[] historyKey, byte[] value) {
    Table table = HistoryKey.table(historyKey);
    int bytes = 0;
    if (table == Table.EXTENT) {
      bytes = HistoryKey.extent(historyKey, value).length();
    } else if (table == Table.INLINE) {
      bytes = Birth.payloadBytes(value) - SegmentCodec.inlineValueBytes(0);
    }
    return new Pin(Birth.of(value), bytes);
  }

  /** {@link Keys#tail} gives the history key back. */
  public static byte[] key(long snapshot, byte[] historyKey) {
    return ByteBuffer.allocate(Long.BYTES + historyKey.length)
        .putLong(snapshot)
        .put(historyKey)
        .array();
  }

  /** Stores this pin and charges its bytes to the snapshot. */
  public void store(MetaTransaction transaction, long snapshot, byte[] historyKey) {
    byte[] value =
        new ValueWriter(VERSION, Long.BYTES + Integer.BYTES).i64(birth).i32(bytes).toBytes();
    transaction.put(Table.PIN, key(snapshot, historyKey), value);
    if (bytes > 0) {
      SnapshotTable.put(transaction, SnapshotTable.existing(transaction, snapshot).holding(bytes));
    }
  }

  public static Pin decode(byte[] value) {
    ValueReader in = new ValueReader("pin", VERSION, value);
    Pin pin = new Pin(in.i64(), in.i32());
    in.end();
    return pin;
  }

  /** The history row of a pin. */
  public static byte[] historyRow(MetaReader reader, byte[] historyKey) {
    byte[] value = reader.get(Table.HISTORY, historyKey);
    if (value == null) {
      throw new CorruptStateException("pinned history row " + Keys.hex(historyKey) + " is missing");
    }
    return value;
  }
}
