package io.distfs.rules.row;

import io.distfs.shared.fs.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The position of the pass that enters older rows in the {@link ReferenceTable}: a row of {@link
 * Table#META} until the pass is done. Immutable.
 */
public record ReferenceBackfill(Table table, ByteString nextKey) {
  private static final int VERSION = 1;
  private static final byte[] KEY = {Keys.META_REFERENCE_BACKFILL_TAG};

  /** Begins the pass, if a state with so many blocks needs it when its level rises. */
  public static void beginIfNeeded(MetaTransaction transaction, int from, int to, long blocks) {
    if (from < Level.SCALE && to >= Level.SCALE && blocks > 0) {
      new ReferenceBackfill(ReferenceTable.SOURCES.getFirst(), ByteString.EMPTY).write(transaction);
    }
  }

  /** Null if no pass is needed. */
  public static @Nullable ReferenceBackfill read(MetaReader reader) {
    byte[] value = reader.get(Table.META, KEY);
    if (value == null) {
      return null;
    }
    ValueReader in = new ValueReader("position of the reference index", VERSION, value);
    return new ReferenceBackfill(ReferenceTable.source(in.u8()), ByteString.wrap(in.rest()));
  }

  public void write(MetaTransaction transaction) {
    transaction.put(
        Table.META,
        KEY,
        new ValueWriter(VERSION, 1 + nextKey.length()).u8(table.number()).rest(nextKey).toBytes());
  }

  /** Goes on to the next table, or ends the pass. */
  public void endTable(MetaTransaction transaction) {
    int next = ReferenceTable.SOURCES.indexOf(table) + 1;
    if (next == ReferenceTable.SOURCES.size()) {
      transaction.delete(Table.META, KEY);
    } else {
      new ReferenceBackfill(ReferenceTable.SOURCES.get(next), ByteString.EMPTY).write(transaction);
    }
  }
}
