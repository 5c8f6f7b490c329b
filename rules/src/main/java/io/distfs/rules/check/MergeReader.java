package io.distfs.rules.check;

import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Table;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The inner side of a merge join: serves reads in ascending key order from one cursor per table,
 * instead of a seek for each. Any other read goes to the store, so the results are always the
 * store's. Confined to one thread.
 */
final class MergeReader implements MetaReader, AutoCloseable {
  private final MetaReader store;
  private final Map<Table, Position> positions = new EnumMap<>(Table.class);

  MergeReader(MetaReader store) {
    this.store = store;
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    Position position = advance(table, key, key);
    if (position == null) {
      return store.get(table, key);
    }
    return Arrays.equals(position.key, key) ? position.rows.value() : null;
  }

  @Override
  public Cursor scan(Table table, byte[] from, byte[] to) {
    Position position = advance(table, from, to);
    return position == null ? store.scan(table, from, to) : new Range(position, to);
  }

  @Override
  public void close() {
    positions.values().forEach(position -> position.rows.close());
  }

  /** The table's cursor at the first row of a range; null if it cannot serve that range. */
  private @Nullable Position advance(Table table, byte[] from, byte[] to) {
    if (!isBelow(to, Keys.END)) {
      return null;
    }
    Position position = positions.get(table);
    if (position == null) {
      position = new Position(store.scan(table, Keys.FIRST, Keys.END));
      positions.put(table, position);
      position.step();
    }
    if (position.isLent || !isBelow(position.passed, from) || isBelow(to, from)) {
      return null;
    }
    while (isBelow(position.key, from)) {
      position.step();
    }
    return position;
  }

  private static boolean isBelow(byte[] key, byte[] bound) {
    return Arrays.compareUnsigned(key, bound) < 0;
  }

  private static final class Position {
    final Cursor rows;

    /** The key of the row before the current one. */
    byte[] passed = Keys.FIRST;

    /** {@link Keys#END} after the last row. */
    byte[] key = Keys.FIRST;

    boolean isLent;

    Position(Cursor rows) {
      this.rows = rows;
    }

    void step() {
      passed = key;
      key = rows.next() ? rows.key() : Keys.END;
    }
  }

  private static final class Range implements Cursor {
    private final Position position;
    private final byte[] to;
    private boolean isOnRow;

    Range(Position position, byte[] to) {
      this.position = position;
      this.to = to;
      position.isLent = true;
    }

    @Override
    public boolean next() {
      if (isOnRow) {
        position.step();
      }
      isOnRow = isBelow(position.key, to);
      return isOnRow;
    }

    @Override
    public byte[] key() {
      return position.key.clone();
    }

    @Override
    public byte[] value() {
      return position.rows.value();
    }

    @Override
    public void close() {
      position.isLent = false;
    }
  }
}
