package io.distfs.rules.apply;

import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.DedupTable;
import io.distfs.rules.row.MetaTransaction;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.SavingsRow;
import io.distfs.rules.row.Table;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.message.BlockMerge;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Result;

/**
 * Enters queued blocks in the index, or turns them into aliases. Only the block tables change, so
 * no lease is recalled, and space held by snapshots and clones is freed too. Stateless.
 */
final class MergeRule {
  private MergeRule() {}

  static Result merge(Transition transition, Mutation.MergeBlocks command) {
    MetaTransaction transaction = transition.transaction();
    DedupTable table = new DedupTable(transaction);
    for (BlockMerge merge : command.merges()) {
      BlockRecord block = transition.records().block(merge.block());
      if (block == null || !table.isQueued(block.info())) {
        continue;
      }
      if (merge.isUnique()) {
        transaction.delete(Table.DEDUP, DedupTable.queueKey(merge.block()));
        transaction.put(Table.DEDUP, table.indexKey(block.info()), NumberCodec.presence());
        SavingsRow.add(transaction, 0, 0, -1);
      } else if (isSafe(transition, table, block.info(), merge)) {
        Blocks.replaceByAlias(transition, block, merge.original());
      }
    }
    return new Result.None();
  }

  private static boolean isSafe(
      Transition transition, DedupTable table, BlockInfo block, BlockMerge merge) {
    BlockRecord original = transition.records().block(merge.original());
    return original != null
        && original.version() == merge.version()
        && original.info().resembles(block)
        && table.treeOf(merge.original()) == table.treeOf(block.block())
        && table.isIndexed(original.info())
        && table.areEnough(original.row(), merge.verified(), transition.cluster());
  }
}
