package io.distfs.rules.row;

import io.distfs.shared.fs.ByteRange;
import io.distfs.shared.id.InodeId;
import java.util.ArrayList;
import java.util.List;

/** The rows of {@link Table#RESERVED}, each keyed by the last byte of its range. Stateless. */
public final class ReservationTable {
  private static final int VERSION = 1;

  private ReservationTable() {}

  /** Reserved ranges with a byte in {@code from <= x < to}, whole, in order. */
  public static List<ByteRange> within(MetaReader reader, InodeId inode, long from, long to) {
    List<ByteRange> found = new ArrayList<>();
    try (MetaReader.Cursor cursor = scan(reader, inode, from)) {
      while (cursor.next()) {
        ByteRange range = decode(cursor);
        if (range.offset() >= to) {
          break;
        }
        found.add(range);
      }
    }
    return found;
  }

  static ByteRange decode(byte[] key, byte[] value) {
    ValueReader in = new ValueReader("reserved range", VERSION, value);
    long length = in.i64();
    in.end();
    try {
      return new ByteRange(Keys.numberAt(key, Long.BYTES) - length + 1, length);
    } catch (IllegalArgumentException e) {
      throw new CorruptStateException("stored reserved range: " + e.getMessage());
    }
  }

  public static ByteRange decode(MetaReader.Cursor cursor) {
    return decode(cursor.key(), cursor.value());
  }

  public static MetaReader.Cursor scan(MetaReader reader, InodeId inode, long from) {
    return VisibleRows.of(reader)
        .scan(Table.RESERVED, Keys.of(inode.value(), from), Keys.after(inode));
  }

  public static void put(MetaTransaction transaction, Inode inode, ByteRange range) {
    byte[] value = new ValueWriter(VERSION, Long.BYTES).i64(range.length()).toBytes();
    transaction.put(Table.RESERVED, key(inode, range), value);
  }

  public static void delete(MetaTransaction transaction, Inode inode, ByteRange range) {
    transaction.delete(Table.RESERVED, key(inode, range));
  }

  private static byte[] key(Inode inode, ByteRange range) {
    return Keys.of(inode.id.value(), range.end() - 1);
  }
}
