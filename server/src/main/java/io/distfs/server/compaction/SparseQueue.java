package io.distfs.server.compaction;

import io.distfs.rules.query.BlockOwners;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.SparseTable;
import io.distfs.rules.row.SparseTotals;
import io.distfs.rules.row.Table;
import io.distfs.shared.id.BlockId;
import java.util.ArrayList;
import java.util.List;

/**
 * One pass over the {@link SparseTable}, emptiest blocks first. Each page may read a newer state.
 * Not thread-safe.
 */
final class SparseQueue {
  private final int tenthsLimit;
  private final long blockLimit;
  private int tenths;
  private long nextBlock;
  private long extentsLeft;

  /**
   * @param blocks for each block to empty, all extents that reference it
   * @param liveBytes to copy for all blocks that qualify, on any page
   */
  record Page(List<List<OwnedExtent>> blocks, long liveBytes) {}

  /** Over the blocks below an ID that have less than this share live, a multiple of ten. */
  SparseQueue(int percent, long blockLimit) {
    this.tenthsLimit = percent / 10;
    this.blockLimit = blockLimit;
  }

  boolean hasNext() {
    return tenths < tenthsLimit;
  }

  Page next(MetaReader reader) {
    SparseTotals totals = SparseTotals.read(reader);
    List<List<OwnedExtent>> blocks = new ArrayList<>();
    extentsLeft = SparsePlanner.EXTENTS_MAX;
    // The totals spare an empty part of the queue the scan over its tombstones.
    while (hasNext() && (totals.liveBytes().get(tenths) == 0 || fill(reader, blocks))) {
      tenths++;
      nextBlock = 0;
    }
    return new Page(blocks, totals.liveBytesBelow(tenthsLimit));
  }

  /** Returns false if the page is full before the current tenth ends. */
  private boolean fill(MetaReader reader, List<List<OwnedExtent>> blocks) {
    StateFacts facts = new StateFacts(reader);
    BlockOwners index = new BlockOwners(reader);
    try (MetaReader.Cursor queue =
        reader.scan(
            Table.REFERENCE,
            SparseTable.key(tenths, nextBlock),
            SparseTable.key(tenths, blockLimit))) {
      while (queue.next()) {
        BlockId block = SparseTable.block(queue.key());
        nextBlock = block.value();
        long references = facts.references(block);
        if (references > SparsePlanner.EXTENTS_MAX) {
          continue;
        }
        if (references > extentsLeft || blocks.size() == SparsePlanner.BLOCKS_MAX) {
          return false;
        }
        extentsLeft -= references;
        List<OwnedExtent> owners = new ArrayList<>();
        boolean _ =
            index.visit(block, owner -> owners.add(new OwnedExtent(owner.file(), owner.extent())));
        if (owners.size() == references) { // else a deleted snapshot keeps it until its purge
          blocks.add(owners);
        }
      }
    }
    return true;
  }
}
