package io.distfs.server.metadata;

import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.Table;
import org.jspecify.annotations.Nullable;

/** Gives a long, pure computation points at which it can rest or end. Confined to one thread. */
final class PacedReader implements MetaStore.Snapshot {
  /** A few milliseconds of reading. */
  static final int PAGE_ROWS = 4096;

  /** Inline data counts as a row for each so many bytes. */
  private static final int ROW_BYTES = 1024;

  private final MetaStore.Snapshot reader;
  private final Runnable afterPage;
  private int rows;

  PacedReader(MetaStore.Snapshot reader, Runnable afterPage) {
    this.reader = reader;
    this.afterPage = afterPage;
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    countRow();
    return reader.get(table, key);
  }

  @Override
  public Cursor scan(Table table, byte[] from, byte[] to) {
    Cursor cursor = reader.scan(table, from, to);
    return new Cursor() {
      @Override
      public boolean next() {
        countRow();
        return cursor.next();
      }

      @Override
      public byte[] key() {
        return cursor.key();
      }

      @Override
      public byte[] value() {
        byte[] value = cursor.value();
        rows += value.length / ROW_BYTES;
        return value;
      }

      @Override
      public void close() {
        cursor.close();
      }
    };
  }

  @Override
  public void close() {
    reader.close();
  }

  private void countRow() {
    if (++rows >= PAGE_ROWS) {
      rows = 0;
      afterPage.run();
    }
  }
}
