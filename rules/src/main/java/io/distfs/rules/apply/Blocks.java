package io.distfs.rules.apply;

import io.distfs.rules.row.Alias;
import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.CorruptStateException;
import io.distfs.rules.row.DedupTable;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.Level;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.ReclaimCodec;
import io.distfs.rules.row.ReclaimTable;
import io.distfs.rules.row.Refusal;
import io.distfs.rules.row.SavingsRow;
import io.distfs.rules.row.SparseTable;
import io.distfs.rules.row.Table;
import io.distfs.shared.error.Errno;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.key.Scope;

/**
 * The block table's reference counts, and the queues of blocks to delete. A block whose last
 * reference goes leaves the table, and each of its servers is told by one reclaim record.
 * Stateless.
 */
final class Blocks {
  private Blocks() {}

  /** Enters a new block in the table. */
  static void add(Transition transition, BlockInfo block, long references) {
    put(transition, new BlockRecord(block, references));
    transition.counters().blocks++;
    if (!block.encoding().isPlain()) {
      Refusal.when(transition.level() < Level.DATA_SERVICES, Errno.EOPNOTSUPP);
      boolean queued = block.encoding().dedup();
      if (queued) {
        transition
            .transaction()
            .put(Table.DEDUP, DedupTable.queueKey(block.block()), NumberCodec.presence());
        Scope scope = transition.scope().scope();
        if (scope != null) {
          transition
              .transaction()
              .put(
                  Table.DEDUP,
                  DedupTable.treeKey(block.block()),
                  NumberCodec.encode(scope.root().value()));
        }
      }
      SavingsRow.add(
          transition.transaction(), block.logicalLength() - block.length(), 0, queued ? 1 : 0);
    }
  }

  static void addReferences(Transition transition, BlockId block, int count) {
    BlockRecord record = transition.records().block(block);
    if (record == null) {
      alias(transition, block).plus(count).write(transition.transaction());
    } else {
      put(transition, record.withReferences(record.references() + count));
    }
  }

  /** Deletes a duplicate. Like a repacked block, it stays a moment for readers with a stale map. */
  static void replaceByAlias(Transition transition, BlockRecord duplicate, BlockId original) {
    BlockInfo info = duplicate.info();
    remove(transition, duplicate, true);
    new Alias(info.block(), original, duplicate.references()).write(transition.transaction());
    addReferences(transition, original, 1);
    SavingsRow.add(transition.transaction(), 0, info.logicalLength(), 0);
  }

  static void put(Transition transition, BlockRecord record) {
    transition
        .transaction()
        .put(Table.BLOCK, Keys.of(record.info().block().value()), record.encode());
  }

  /** Returns whether other extents keep the block. */
  static boolean dropReference(Transition transition, BlockId block) {
    return drop(transition, block, 1, false);
  }

  /** Drops the references of extents that compaction has pointed elsewhere. */
  static void dropRepacked(Transition transition, BlockId block, int count) {
    drop(transition, block, count, true);
  }

  private static boolean drop(Transition transition, BlockId block, int count, boolean repacked) {
    BlockRecord record = transition.records().block(block);
    if (record == null) {
      return dropAlias(transition, alias(transition, block).plus(-count), repacked);
    }
    if (record.references() > count) {
      put(transition, record.withReferences(record.references() - count));
      return true;
    }
    remove(transition, record, repacked);
    return false;
  }

  private static boolean dropAlias(Transition transition, Alias rest, boolean repacked) {
    MetaTransaction transaction = transition.transaction();
    if (rest.references() > 0) {
      rest.write(transaction);
      return true;
    }
    BlockRecord original = transition.records().block(rest.original());
    if (original == null) {
      throw new CorruptStateException(rest + " references a block that is not in the table");
    }
    transaction.delete(Table.ALIAS, Keys.of(rest.block().value()));
    SavingsRow.add(transaction, 0, -original.info().logicalLength(), 0);
    return drop(transition, rest.original(), 1, repacked);
  }

  private static void remove(Transition transition, BlockRecord record, boolean repacked) {
    BlockInfo block = record.info();
    MetaTransaction transaction = transition.transaction();
    SparseTable.remove(transaction, record);
    transaction.delete(Table.BLOCK, Keys.of(block.block().value()));
    transition.counters().blocks--;
    transition.freed(block.length());
    if (!block.encoding().isPlain()) {
      DedupTable table = new DedupTable(transaction);
      boolean queued = block.encoding().dedup() && table.isQueued(block);
      if (block.encoding().dedup()) {
        transaction.delete(
            Table.DEDUP, queued ? DedupTable.queueKey(block.block()) : table.indexKey(block));
        if (table.treeOf(block.block()) != 0) {
          transaction.delete(Table.DEDUP, DedupTable.treeKey(block.block()));
        }
      }
      SavingsRow.add(transaction, block.length() - block.logicalLength(), 0, queued ? -1 : 0);
    }
    queueReplicas(transition, block, repacked);
    MovedBlocks.release(transition, block, repacked);
  }

  /** Has the servers of a row delete the block, after a moment if {@code repacked}. */
  static void queueReplicas(Transition transition, BlockInfo block, boolean repacked) {
    for (ServerId server : block.servers()) {
      if (transition.level() < Level.MEMBERS || transition.cluster().server(server) != null) {
        queueReclaim(transition, server, block.block(), repacked);
      }
    }
  }

  static void queueReclaim(Transition transition, ServerId server, BlockId block) {
    queueReclaim(transition, server, block, false);
  }

  private static void queueReclaim(
      Transition transition, ServerId server, BlockId block, boolean repacked) {
    MetaTransaction transaction = transition.transaction();
    long sequence = ReclaimTable.newest(transaction, server) + 1;
    transaction.put(Table.META, Keys.reclaimCounter(server), NumberCodec.encode(sequence));
    transaction.put(
        Table.RECLAIM, Keys.reclaim(server, sequence), ReclaimCodec.encode(block, repacked));
  }

  private static Alias alias(Transition transition, BlockId block) {
    Alias alias = Alias.read(transition.transaction(), block);
    if (alias == null) {
      throw new CorruptStateException("an extent names block " + block + ", not in the table");
    }
    return alias;
  }
}
