package io.distfs.rules.apply;

import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.Table;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Counts the rows that are read through its readers, and those written to its store. */
final class RowCounter {
  private long rows;

  long rows() {
    return rows;
  }

  /** A lookup, the start of a scan and each of its steps count as one row. */
  MetaReader reading(MetaReader base) {
    return new MetaReader() {
      @Override
      public byte @Nullable [] get(Table table, byte[] key) {
        rows++;
        return base.get(table, key);
      }

      @Override
      public Cursor scan(Table table, byte[] from, byte[] to) {
        rows++;
        return new Counted(base.scan(table, from, to));
      }
    };
  }

  /** Discards what is written, so that every request meets the same state. */
  MetaStore writing(MetaStore base) {
    return new MetaStore() {
      @Override
      public void write(List<Change> changes) {
        rows += changes.size();
      }

      @Override
      public Snapshot snapshot() {
        return base.snapshot();
      }

      @Override
      public byte @Nullable [] get(Table table, byte[] key) {
        return base.get(table, key);
      }

      @Override
      public Cursor scan(Table table, byte[] from, byte[] to) {
        return base.scan(table, from, to);
      }
    };
  }

  private final class Counted implements MetaReader.Cursor {
    private final MetaReader.Cursor base;

    Counted(MetaReader.Cursor base) {
      this.base = base;
    }

    @Override
    public boolean next() {
      rows++;
      return base.next();
    }

    @Override
    public byte[] key() {
      return base.key();
    }

    @Override
    public byte[] value() {
      return base.value();
    }

    @Override
    public void close() {
      base.close();
    }
  }
}
