package io.distfs.rules.row;

import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The first rows of a table, kept in memory: all there are below some key. A scan of them asks the
 * store only for what lies behind, and so passes each deleted row once in the life of this object;
 * in the store it stays in the way of every scan until a compaction drops it. Finds exactly what
 * the store would. Confined to the thread that applies the log.
 *
 * <pre>
 *  first key ───── in memory ───── end ───── in the store only ─────
 * </pre>
 */
final class FrontRows {
  /** Rows read from the store at a time. */
  private static final int PAGE_ROWS = 1024;

  private final MetaReader store;
  private final Table table;
  private final int rowsMax;
  private final NavigableMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);

  /** Each row below it is in memory, and none from here on. */
  private byte[] end = Keys.FIRST;

  /** Of a table of short rows; so many are kept at most. */
  FrontRows(MetaReader store, Table table, int rowsMax) {
    this.store = store;
    this.table = table;
    this.rowsMax = rowsMax;
  }

  /** As {@link MetaReader#scan}. The arrays must not be changed. */
  MetaReader.Cursor scan(byte[] from, byte[] to) {
    return new Walk(from, to);
  }

  /** This change is in the store now. */
  void written(byte[] key, byte @Nullable [] value) {
    if (Arrays.compareUnsigned(key, end) >= 0) {
      return;
    }
    if (value == null) {
      rows.remove(key);
      return;
    }
    rows.put(key, value);
    if (rows.size() > rowsMax) {
      end = rows.pollLastEntry().getKey();
    }
  }

  /** Reads some more rows; false if no more are kept. */
  private boolean readOn() {
    if (rows.size() >= rowsMax) {
      return false;
    }
    int room = Math.min(PAGE_ROWS, rowsMax - rows.size());
    try (MetaReader.Cursor cursor = store.scan(table, end, Keys.END)) {
      for (int i = 0; i < room; i++) {
        if (!cursor.next()) {
          end = Keys.END;
          return true;
        }
        byte[] key = cursor.key();
        rows.put(key, cursor.value());
        end = Arrays.copyOf(key, key.length + 1); // the least key above it
      }
    }
    return true;
  }

  private final class Walk implements MetaReader.Cursor {
    private final byte[] from;
    private final byte[] to;
    private Map.@Nullable Entry<byte[], byte[]> current;

    /** In the store, behind all that is kept. */
    private MetaReader.@Nullable Cursor behind;

    Walk(byte[] from, byte[] to) {
      this.from = from;
      this.to = to;
    }

    @Override
    public boolean next() {
      MetaReader.Cursor stored = behind;
      if (stored != null) {
        return stored.next();
      }
      Map.Entry<byte[], byte[]> following = following();
      while (following == null && Arrays.compareUnsigned(end, to) < 0) {
        if (!readOn()) {
          byte[] start = Arrays.compareUnsigned(end, from) < 0 ? from : end;
          stored = store.scan(table, start, to);
          behind = stored;
          return stored.next();
        }
        following = following();
      }
      if (following == null || Arrays.compareUnsigned(following.getKey(), to) >= 0) {
        return false;
      }
      current = following;
      return true;
    }

    private Map.@Nullable Entry<byte[], byte[]> following() {
      return current == null ? rows.ceilingEntry(from) : rows.higherEntry(current.getKey());
    }

    private Map.Entry<byte[], byte[]> current() {
      Map.Entry<byte[], byte[]> entry = current;
      if (entry == null) {
        throw new IllegalStateException("no row yet");
      }
      return entry;
    }

    @Override
    public byte[] key() {
      return behind != null ? behind.key() : current().getKey();
    }

    @Override
    public byte[] value() {
      return behind != null ? behind.value() : current().getValue();
    }

    @Override
    public void close() {
      if (behind != null) {
        behind.close();
      }
    }
  }
}
