package io.distfs.rules.row;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The state without the rows of {@link DeferredCut}s, which is the files as programs see them. Not
 * to be put below a reader of snapshots. Thread-safe if its reader is.
 */
public final class VisibleRows implements MetaReader {
  private final MetaReader base;

  private VisibleRows(MetaReader base) {
    this.base = base;
  }

  /** Valid until the next cut is deferred. Costs one lookup while none is. */
  public static MetaReader of(MetaReader reader) {
    return DeferredCut.count(reader) == 0 ? reader : new VisibleRows(reader);
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    boolean isHidden =
        DeferredCut.TABLES.contains(table) && hides(DeferredCut.ceiling(base, key), key);
    return isHidden ? null : base.get(table, key);
  }

  @Override
  public Cursor scan(Table table, byte[] from, byte[] to) {
    return DeferredCut.TABLES.contains(table)
        ? new Skipping(table, from, to)
        : base.scan(table, from, to);
  }

  /** Of a cut that does not end before the key. */
  private static boolean hides(@Nullable DeferredCut cut, byte[] key) {
    return cut != null && !isBelow(key, cut.firstKey());
  }

  private static boolean isBelow(byte[] key, byte[] bound) {
    return Arrays.compareUnsigned(key, bound) < 0;
  }

  /** Seeks past each cut, because it may have millions of rows. */
  private final class Skipping implements Cursor {
    private final Table table;
    private final byte[] to;
    private @Nullable DeferredCut upcoming;
    private Cursor rows;

    Skipping(Table table, byte[] from, byte[] to) {
      this.table = table;
      this.to = to;
      this.upcoming = DeferredCut.ceiling(base, from);
      this.rows = base.scan(table, from, to);
    }

    @Override
    public boolean next() {
      while (rows.next()) {
        byte[] key = rows.key();
        if (upcoming != null && !isBelow(key, upcoming.endKey())) {
          upcoming = DeferredCut.ceiling(base, key);
        }
        DeferredCut cut = upcoming;
        if (cut == null || !hides(cut, key)) {
          return true;
        }
        Cursor passed = rows;
        rows = base.scan(table, isBelow(cut.endKey(), to) ? cut.endKey() : to, to);
        passed.close();
      }
      return false;
    }

    @Override
    public byte[] key() {
      return rows.key();
    }

    @Override
    public byte[] value() {
      return rows.value();
    }

    @Override
    public void close() {
      rows.close();
    }
  }
}
