package io.distfs.rules.check;

import io.distfs.rules.row.Alias;
import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.DedupTable;
import io.distfs.rules.row.Keys;
import io.distfs.rules.row.NumberCodec;
import io.distfs.rules.row.SavingsRow;
import io.distfs.rules.row.Table;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.message.Answer;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;

/** Verifies aliases, the deduplication table and the totals of saved space. One run. */
final class EncodingCheck {
  private final Inspection inspection;
  private final DedupTable table;
  private long compressionBytes;
  private long dedupBytes;
  private long flagged;
  private long queued;
  private long withTree;

  EncodingCheck(Inspection inspection) {
    this.inspection = inspection;
    this.table = new DedupTable(inspection.records().reader());
  }

  /** Counts the references that aliases hold on their originals. */
  void countAliases(RowTally tally) {
    inspection.each(Table.ALIAS, (key, value) -> tally.add(decode(key, value).original().value()));
  }

  /** Called for every row of the block table. */
  void block(BlockInfo block) {
    compressionBytes += block.logicalLength() - block.length();
    if (block.encoding().dedup()) {
      flagged++;
      withTree += table.treeOf(block.block()) == 0 ? 0 : 1;
      boolean isQueued = table.isQueued(block);
      queued += isQueued ? 1 : 0;
      if (inspection.relations().dedupKeys.isSuspect(block.block().value())
          && isQueued == table.isIndexed(block)) {
        inspection.problem(
            "block " + block.block() + " must be either queued or indexed for deduplication");
      }
    }
  }

  /**
   * Called after the last block.
   *
   * @param extents counts the references of all extents
   */
  void finish(Consumer<RowTally> extents) {
    if (inspection.each(Table.ALIAS, (_, _) -> {}) > 0) { // spares a pass over all extents
      inspection.eachNamed(Table.ALIAS, inspection.relations().references, extents, this::alias);
    }
    Answer.Savings kept = SavingsRow.read(inspection.records().reader());
    inspection.compare(
        "number of deduplication keys",
        inspection.each(Table.DEDUP, EncodingCheck::dedupRow),
        flagged + withTree);
    inspection.compare("bytes saved by compression", kept.compressionBytes(), compressionBytes);
    inspection.compare("bytes saved by deduplication", kept.dedupBytes(), dedupBytes);
    inspection.compare("blocks queued for deduplication", kept.dedupPendingBlocks(), queued);
  }

  private static void dedupRow(byte[] key, byte[] value) {
    if (!DedupTable.isTreeKey(key)) {
      NumberCodec.checkPresence(value);
    }
  }

  private void alias(byte[] key, byte[] value, LongUnaryOperator counter) {
    Alias alias = decode(key, value);
    long counted = counter.applyAsLong(alias.references());
    String what = "alias " + alias.block();
    inspection.compare(what + "'s reference count", alias.references(), counted);
    if (counted == 0 || inspection.records().block(alias.block()) != null) {
      inspection.problem(what + " is unreferenced, or also a block");
    }
    BlockRecord original = inspection.records().block(alias.original());
    if (original == null || !table.isIndexed(original.info())) {
      inspection.problem(what + " references " + alias.original() + ", which is no indexed block");
    } else {
      dedupBytes += original.info().logicalLength();
    }
  }

  private static Alias decode(byte[] key, byte[] value) {
    Keys.checkLength(key, Long.BYTES);
    return Alias.decode(new BlockId(Keys.numberAt(key, 0)), value);
  }
}
