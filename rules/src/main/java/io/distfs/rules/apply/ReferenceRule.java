package io.distfs.rules.apply;

import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.MetaStore;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.ReferenceBackfill;
import io.distfs.rules.row.ReferenceTable;
import io.distfs.rules.row.SparseTable;
import io.distfs.rules.row.Table;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.message.Result;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Keeps the {@link ReferenceTable}, the referenced bytes of blocks and the {@link SparseTable}. It
 * derives them from the rows that a whole log entry has changed, so no rule can forget them. Used
 * once.
 */
final class ReferenceRule {
  /** Each takes two lookups in tables that may not be cached. */
  static final int ROWS_PER_COMMAND = 512;

  private final Transition transition;
  private final MetaTransaction transaction;
  private final boolean isBackfilling;
  private final Map<BlockId, Long> addedBytes = new LinkedHashMap<>();
  private final Set<BlockId> released = new HashSet<>();

  private ReferenceRule(Transition transition) {
    this.transition = transition;
    this.transaction = transition.transaction();
    this.isBackfilling = ReferenceBackfill.read(transaction) != null;
  }

  /** After the last command of an entry. */
  static void endEntry(Transition transition) {
    ReferenceRule rule = new ReferenceRule(transition);
    for (Table table : ReferenceTable.SOURCES) {
      transition.transaction().changes(table).forEach(rule::index);
    }
    rule.updateBlocks();
  }

  /** {@link Mutation.IndexReferences}. */
  static Result backfill(Transition transition) {
    ReferenceBackfill position = ReferenceBackfill.read(transition.transaction());
    if (position != null) {
      ReferenceRule rule = new ReferenceRule(transition);
      rule.indexFrom(position);
      rule.updateBlocks();
    }
    return new Result.None();
  }

  /** Reads the rows as they were before the entry, since {@link #endEntry} adds its changes. */
  private void indexFrom(ReferenceBackfill position) {
    Table table = position.table();
    try (MetaReader.Cursor rows =
        transaction.base().scan(table, position.nextKey().toByteArray(), Keys.END)) {
      for (int done = 1; rows.next(); done++) {
        byte[] key = rows.key();
        if (ReferenceTable.isReference(table, key)) {
          add(table, key, ReferenceTable.referenceOf(table, key, rows.value()));
        }
        if (done == ROWS_PER_COMMAND) {
          new ReferenceBackfill(table, ByteString.wrap(Arrays.copyOf(key, key.length + 1)))
              .write(transaction);
          return;
        }
      }
    }
    position.endTable(transaction);
  }

  private void index(MetaStore.Change change) {
    Table table = change.table();
    byte[] key = change.key();
    if (ReferenceTable.isReference(table, key)) {
      byte[] before = transaction.base().get(table, key);
      if (before != null) {
        remove(table, key, ReferenceTable.referenceOf(table, key, before));
      }
      byte[] after = change.value();
      if (after != null) {
        add(table, key, ReferenceTable.referenceOf(table, key, after));
      }
    }
  }

  private void add(Table table, byte[] rowKey, ReferenceTable.Reference reference) {
    byte[] key = ReferenceTable.key(reference.block(), table, rowKey);
    if (!isBackfilling || transaction.get(Table.REFERENCE, key) == null) {
      transaction.put(Table.REFERENCE, key, NumberCodec.encode(reference.bytes()));
      addedBytes.merge(reference.block(), reference.bytes(), Long::sum);
    }
  }

  private void remove(Table table, byte[] rowKey, ReferenceTable.Reference reference) {
    byte[] key = ReferenceTable.key(reference.block(), table, rowKey);
    if (!isBackfilling || transaction.get(Table.REFERENCE, key) != null) {
      transaction.delete(Table.REFERENCE, key);
      addedBytes.merge(reference.block(), -reference.bytes(), Long::sum);
      released.add(reference.block());
    }
  }

  private void updateBlocks() {
    addedBytes.forEach(
        (block, bytes) -> {
          BlockRecord before = transition.records().block(block);
          if (before == null) {
            return; // freed, or an alias
          }
          BlockRecord after = before.withReferencedBytes(before.referencedBytes() + bytes);
          SparseTable.remove(transaction, before);
          Blocks.put(transition, after);
          SparseTable.add(transaction, after);
          if (released.contains(block)) {
            transition.events().add(new DataEvent.OwnersChanged(block));
          }
        });
  }
}
