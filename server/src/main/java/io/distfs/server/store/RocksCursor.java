package io.distfs.server.store;

import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.Table;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/** A walk over a range of one table. Confined to one thread. */
final class RocksCursor implements MetaReader.Cursor {
  /** Small tables that tasks read in every round, which belong in the cache. */
  private static final Set<Table> POLLED =
      EnumSet.of(Table.META, Table.SESSION, Table.SNAPSHOT, Table.LOCK, Table.LOCK_COUNT);

  private final Generation generation;
  private final Slice end;
  private final ReadOptions options;
  private final RocksIterator iterator;
  private final byte[] from;
  private final @Nullable BackgroundReads background = BackgroundReads.current();
  private boolean started;

  /** Takes over one use of the generation. */
  RocksCursor(Generation generation, @Nullable Snapshot snapshot, Table table, Range range) {
    this.generation = generation;
    this.from = range.from;
    this.end = new Slice(range.to);
    this.options = new ReadOptions().setIterateUpperBound(end);
    if (snapshot != null) {
      options.setSnapshot(snapshot);
    }
    if (RocksTuning.hasPrefix(table) && range.withinPrefix()) {
      options.setPrefixSameAsStart(true);
    } else {
      options.setTotalOrderSeek(true);
    }
    // Scans of neighbouring inodes share their blocks, and would each read and decompress them.
    if (background != null && !range.withinPrefix() && !POLLED.contains(table)) {
      options.setFillCache(false);
    }
    this.iterator = generation.database().newIterator(generation.readHandle(table), options);
  }

  /** {@code from <= key < to}. */
  static final class Range {
    private final byte[] from;
    private final byte[] to;

    Range(byte[] from, byte[] to) {
      this.from = from;
      this.to = to;
    }

    /** Whether all keys of the range have the same prefix: then filters may skip files. */
    boolean withinPrefix() {
      if (from.length < RocksTuning.PREFIX_BYTES) {
        return false;
      }
      byte[] next = Arrays.copyOf(from, RocksTuning.PREFIX_BYTES);
      int i = next.length - 1;
      while (i >= 0 && ++next[i] == 0) {
        i--;
      }
      return i >= 0 && Arrays.compareUnsigned(to, next) <= 0;
    }
  }

  @Override
  public boolean next() {
    if (started) {
      iterator.next();
    } else {
      iterator.seek(from);
    }
    boolean hasRow = iterator.isValid();
    if (background != null && (hasRow || !started)) {
      background.countRow();
    }
    started = true;
    if (hasRow) {
      return true;
    }
    try {
      iterator.status();
      return false;
    } catch (RocksDBException e) {
      throw generation.failure("scanning the state in " + generation.folder(), e);
    }
  }

  @Override
  public byte[] key() {
    return iterator.key();
  }

  @Override
  public byte[] value() {
    return iterator.value();
  }

  @Override
  public void close() {
    iterator.close();
    options.close();
    end.close();
    generation.release();
  }
}
