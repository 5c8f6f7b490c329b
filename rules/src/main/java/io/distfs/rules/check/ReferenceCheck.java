package io.distfs.rules.check;

import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.ReferenceTable;
import io.distfs.rules.row.SparseTable;
import io.distfs.rules.row.SparseTotals;
import io.distfs.rules.row.Table;
import io.distfs.shared.id.BlockId;

/**
 * Verifies the {@link ReferenceTable} and the {@link SparseTable} against the rows that they follow
 * from, by order-independent sums and without lookups. Used once.
 */
final class ReferenceCheck {
  private static final long MIX = 0x9E3779B97F4A7C15L;

  private final Inspection inspection;
  private final MetaReader.Cursor index;
  private boolean hasIndexRow;
  private SparseTotals totals = SparseTotals.NONE;

  // Expected less found rows.
  private long referenceSum;
  private long sparseSum;

  private ReferenceCheck(Inspection inspection, MetaReader.Cursor index) {
    this.inspection = inspection;
    this.index = index;
    this.hasIndexRow = index.next();
  }

  static void check(Inspection inspection) {
    MetaReader reader = inspection.records().reader();
    if (Level.of(reader) >= Level.SCALE) {
      try (MetaReader.Cursor index =
          reader.scan(Table.REFERENCE, Keys.FIRST, new byte[] {SparseTable.TAG})) {
        new ReferenceCheck(inspection, index).run(reader);
      }
    }
  }

  private void run(MetaReader reader) {
    inspection.each(Table.BLOCK, this::block);
    long _ = indexedBytes(Long.MAX_VALUE);
    inspection.each(
        Table.REFERENCE,
        new byte[] {SparseTable.TAG},
        Keys.END,
        (key, _) -> sparseSum -= hash(key, 0));
    if (sparseSum != 0 || !totals.equals(SparseTotals.read(reader))) {
      inspection.problem("the queue of sparse blocks does not match the block table");
    }
    if (ReferenceTable.isComplete(reader)) {
      for (Table table : ReferenceTable.SOURCES) {
        inspection.each(table, (key, row) -> source(table, key, row));
      }
      if (referenceSum != 0) {
        inspection.problem("the reference index does not match the extents and aliases");
      }
    }
  }

  private void block(byte[] key, byte[] row) {
    BlockId id = new BlockId(Keys.numberAt(key, 0));
    BlockRecord block = BlockRecord.decode(id, row);
    long indexed = indexedBytes(id.value());
    if (indexed != block.referencedBytes()) {
      inspection.compare("block " + id + "'s referenced bytes", block.referencedBytes(), indexed);
    }
    if (SparseTable.isSparse(block)) {
      sparseSum += hash(SparseTable.key(block), 0);
      totals = totals.plus(block, 1);
    }
  }

  /** Reads the index up to the end of a block's rows. Those of aliases lie in between. */
  private long indexedBytes(long block) {
    long sum = 0;
    for (; hasIndexRow; hasIndexRow = index.next()) {
      byte[] key = index.key();
      long id = Keys.numberAt(key, 1);
      if (id > block) {
        break;
      }
      long bytes = NumberCodec.decode(index.value());
      referenceSum -= hash(key, bytes);
      sum += id == block ? bytes : 0;
    }
    return sum;
  }

  private void source(Table table, byte[] key, byte[] row) {
    if (ReferenceTable.isReference(table, key)) {
      ReferenceTable.Reference reference = ReferenceTable.referenceOf(table, key, row);
      referenceSum += hash(ReferenceTable.key(reference.block(), table, key), reference.bytes());
    }
  }

  private static long hash(byte[] key, long value) {
    long hash = value;
    for (byte next : key) {
      hash = (hash + next + 1) * MIX;
      hash ^= hash >>> Integer.SIZE;
    }
    return hash;
  }
}
