package io.distfs.rules.row;

import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import java.util.Arrays;
import java.util.List;

/**
 * The index from a block or alias to the rows that reference it, from {@link Level#SCALE} on. It
 * only guides background work: reference counts alone decide what is deleted. Stateless.
 *
 * <pre>
 *  key: 1 | block i64 | table u8 | key of the row    value: version u8 = 1 | bytes i64
 * </pre>
 */
public final class ReferenceTable {
  /** The tables whose rows reference blocks. */
  public static final List<Table> SOURCES = List.of(Table.EXTENT, Table.HISTORY, Table.ALIAS);

  public static final int TAG = 1;

  private static final int TABLE_AT = 1 + Long.BYTES;

  private ReferenceTable() {}

  /** A row's reference to so many bytes of a block. */
  public record Reference(BlockId block, long bytes) {}

  /** Whether the index exists and has all references. */
  public static boolean isComplete(MetaReader reader) {
    return Level.of(reader) >= Level.SCALE && ReferenceBackfill.read(reader) == null;
  }

  /** Whether a row of one of the {@link #SOURCES} references a block. */
  public static boolean isReference(Table table, byte[] rowKey) {
    return table != Table.HISTORY || HistoryKey.table(rowKey) == Table.EXTENT;
  }

  /** Of a row that {@link #isReference}. An alias may need all bytes of its original. */
  public static Reference referenceOf(Table table, byte[] rowKey, byte[] row) {
    if (table == Table.ALIAS) {
      Alias alias = Alias.decode(new BlockId(Keys.numberAt(rowKey, 0)), row);
      return new Reference(alias.original(), Extent.BLOCK_BYTES_MAX);
    }
    Extent extent = extentOf(table, rowKey, row);
    return new Reference(extent.block(), extent.length());
  }

  /** The extent in a row of {@link Table#EXTENT} or {@link Table#HISTORY}. */
  public static Extent extentOf(Table table, byte[] rowKey, byte[] row) {
    return table == Table.HISTORY
        ? HistoryKey.extent(rowKey, row)
        : SegmentCodec.decodeExtent(Keys.numberAt(rowKey, Long.BYTES), row);
  }

  /** Below the keys of this block, and above those of lower ones. */
  public static byte[] first(long block) {
    return Keys.tagged(TAG, block);
  }

  public static byte[] key(BlockId block, Table table, byte[] rowKey) {
    byte[] key = Arrays.copyOf(first(block.value()), TABLE_AT + 1 + rowKey.length);
    key[TABLE_AT] = (byte) table.number();
    System.arraycopy(rowKey, 0, key, TABLE_AT + 1, rowKey.length);
    return key;
  }

  /** The table of the row that an index key stands for. */
  public static Table table(byte[] key) {
    return source(key.length > TABLE_AT ? key[TABLE_AT] : -1);
  }

  /** The key of that row. */
  public static byte[] rowKey(byte[] key) {
    return Arrays.copyOfRange(key, TABLE_AT + 1, key.length);
  }

  static Table source(int number) {
    for (Table table : SOURCES) {
      if (table.number() == number) {
        return table;
      }
    }
    throw new CorruptStateException("table " + number + " does not reference blocks");
  }
}
