package io.distfs.rules.row;

import io.distfs.shared.id.InodeId;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rows that a command has cut out of a file, but that were too many to delete in its log entry:
 * those in {@link #TABLES} whose keys lie from {@code first} to {@code last}. They are no part of
 * the file or its accounts any more, and {@link VisibleRows} hides them. Until they are deleted,
 * they keep their blocks, and earlier snapshots read them. Deferred cuts are disjoint.
 */
public record DeferredCut(InodeId inode, long first, long last) {
  /** The tables whose keys are an inode and the last byte of a range. */
  public static final List<Table> TABLES = List.of(Table.EXTENT, Table.INLINE, Table.RESERVED);

  private static final byte[] COUNT_KEY = {Keys.META_CUT_TAG};

  /** Their number, which takes no scan. */
  public static long count(MetaReader reader) {
    byte[] value = reader.get(Table.META, COUNT_KEY);
    return value == null ? 0 : NumberCodec.decode(value);
  }

  /** The first one that does not end before this key of a row, or null. */
  public static @Nullable DeferredCut ceiling(MetaReader reader, byte[] rowKey) {
    byte[] from = rowKey.length == 0 ? Keys.of(0) : rowKey;
    try (MetaReader.Cursor rows = reader.scan(Table.META, key(from), Keys.afterPrefix(COUNT_KEY))) {
      return rows.next() ? decode(rows.key(), rows.value()) : null;
    }
  }

  /** The first one with keys of this range of a file, or null. */
  public static @Nullable DeferredCut overlapping(
      MetaReader reader, InodeId inode, long first, long last) {
    DeferredCut cut = count(reader) == 0 ? null : ceiling(reader, Keys.of(inode.value(), first));
    return cut != null && cut.inode.equals(inode) && cut.first <= last ? cut : null;
  }

  /** The length of the range in a row of one of the {@link #TABLES}. */
  public static long rowBytes(Table table, byte[] key, byte[] value) {
    if (table == Table.RESERVED) {
      return ReservationTable.decode(key, value).length();
    }
    long lastByte = SegmentScan.lastByte(key);
    return table == Table.EXTENT
        ? SegmentCodec.decodeExtent(lastByte, value).length()
        : SegmentCodec.decodeInline(lastByte, value).length();
  }

  public byte[] firstKey() {
    return Keys.of(inode.value(), first);
  }

  /** The first key behind its rows. */
  public byte[] endKey() {
    return Keys.of(inode.value(), last + 1);
  }

  public void add(MetaTransaction transaction) {
    transaction.put(Table.META, key(), NumberCodec.encode(first));
    transaction.put(Table.META, COUNT_KEY, NumberCodec.encode(count(transaction) + 1));
  }

  public void remove(MetaTransaction transaction) {
    transaction.delete(Table.META, key());
    long left = count(transaction) - 1;
    if (left == 0) {
      transaction.delete(Table.META, COUNT_KEY);
    } else {
      transaction.put(Table.META, COUNT_KEY, NumberCodec.encode(left));
    }
  }

  private static DeferredCut decode(byte[] key, byte[] value) {
    Keys.checkLength(key, 1 + 2 * Long.BYTES);
    return new DeferredCut(
        new InodeId(Keys.numberAt(key, 1)),
        NumberCodec.decode(value),
        Keys.numberAt(key, 1 + Long.BYTES));
  }

  private byte[] key() {
    return key(Keys.of(inode.value(), last));
  }

  private static byte[] key(byte[] rowKey) {
    return ByteBuffer.allocate(1 + rowKey.length).put(COUNT_KEY).put(rowKey).array();
  }
}
