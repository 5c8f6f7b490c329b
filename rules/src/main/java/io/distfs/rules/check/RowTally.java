package io.distfs.rules.check;

import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Table;
import java.util.Arrays;

/**
 * How often each of the next suspect rows of a table is named elsewhere. So many rows at a time: a
 * server may hold more inodes and blocks than its heap has room to count. Not thread-safe.
 */
final class RowTally {
  /** 12 bytes each: 48 MiB. */
  static final int ROWS_MAX = 1 << 22;

  private static final int FIRST_CAPACITY = 1024;

  /** Ascending, as the keys of the table are. */
  private final long[] numbers;

  private final int[] counts;
  private final byte[] end;

  /** For the rows from this key on, whose keys are one number each. */
  RowTally(MetaReader reader, Table table, byte[] from, int rowsMax, Balance balance) {
    long[] found = new long[FIRST_CAPACITY];
    int rows = 0;
    byte[] next = Keys.END;
    try (MetaReader.Cursor cursor = reader.scan(table, from, Keys.END)) {
      while (cursor.next()) {
        byte[] key = cursor.key();
        if (rows == rowsMax) {
          next = key;
          break;
        }
        if (key.length == Long.BYTES && balance.isSuspect(Keys.numberAt(key, 0))) {
          found = rows == found.length ? Arrays.copyOf(found, 2 * rows) : found;
          found[rows++] = Keys.numberAt(key, 0);
        }
      }
    }
    numbers = Arrays.copyOf(found, rows);
    counts = new int[rows];
    end = next;
  }

  /** A row of that number is named; of others than these rows nothing is counted. */
  void add(long number) {
    int row = Arrays.binarySearch(numbers, number);
    if (row >= 0) {
      counts[row]++;
    }
  }

  int of(long number) {
    int row = Arrays.binarySearch(numbers, number);
    return row >= 0 ? counts[row] : 0;
  }

  /** The key the next rows begin with; {@link Keys#END} if there are none. */
  byte[] end() {
    return end.clone();
  }
}
