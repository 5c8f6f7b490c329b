package io.distfs.rules.row;

import org.jspecify.annotations.Nullable;

/** Ordered byte keys and values, by table, as of one point in the log. */
public interface MetaReader {
  /** The value, or null. The array is the caller's. */
  byte @Nullable [] get(Table table, byte[] key);

  /**
   * Length of the value, less any birth, if that is known without reading it; else -1, also where
   * there is none.
   */
  default int knownLength(Table table, byte[] key) {
    return -1;
  }

  /** Entries with {@code from <= key < to} in unsigned byte order. */
  Cursor scan(Table table, byte[] from, byte[] to);

  /** The first key of such a scan, or null. */
  default byte @Nullable [] firstKey(Table table, byte[] from, byte[] to) {
    try (Cursor cursor = scan(table, from, to)) {
      return cursor.next() ? cursor.key() : null;
    }
  }

  /** A walk over entries. Confined to one thread. */
  interface Cursor extends AutoCloseable {
    /** Moves to the next entry; false at the end. */
    boolean next();

    /** Key of the current entry; the caller's. */
    byte[] key();

    /** Value of the current entry; the caller's. */
    byte[] value();

    @Override
    void close();
  }
}
