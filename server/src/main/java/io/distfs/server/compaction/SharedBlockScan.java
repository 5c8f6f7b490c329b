package io.distfs.server.compaction;

import io.distfs.rules.query.BlockOwners;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.BlockRecord;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.ReferenceTable;
import io.distfs.rules.row.SparseTable;
import io.distfs.shared.id.BlockId;
import java.util.ArrayList;
import java.util.List;

/**
 * One pass over all blocks, for the sparse ones that the {@link SparseQueue} lacks. The queue
 * counts shared bytes once per reference, so a third of a block in three clones looks like a full
 * block. Each page may read a newer state. Not thread-safe.
 */
final class SharedBlockScan {
  private final long blockLimit;
  private long lastBlock;

  /** Ends with the page that reaches this ID. Needs a complete {@link ReferenceTable}. */
  SharedBlockScan(long blockLimit) {
    this.blockLimit = blockLimit;
  }

  boolean hasNext() {
    return lastBlock < blockLimit;
  }

  /** The live bytes are those of this page alone. */
  SparseQueue.Page next(MetaReader reader) {
    BlockOwners index = new BlockOwners(reader);
    List<List<OwnedExtent>> blocks = new ArrayList<>();
    long liveBytes = 0;
    long extents = 0;
    List<BlockRecord> rows =
        new StateFacts(reader).recordsAfter(new BlockId(lastBlock), SparsePlanner.BLOCKS_MAX);
    if (rows.isEmpty()) {
      lastBlock = blockLimit;
    }
    for (BlockRecord row : rows) {
      if (extents >= SparsePlanner.EXTENTS_MAX) {
        break;
      }
      lastBlock = row.info().block().value();
      extents += row.references();
      List<OwnedExtent> owners = candidateOwners(index, row);
      long live = PackSource.bytes(PackSource.of(owners));
      // Only a pack keeps shared bytes shared.
      if (isSparse(row, live) && SparsePlanner.needsPack(owners, row.info())) {
        blocks.add(owners);
        liveBytes += live;
      }
    }
    return new SparseQueue.Page(blocks, liveBytes);
  }

  /** Empty as soon as the block is ruled out, which for a clone of a whole block takes one row. */
  private static List<OwnedExtent> candidateOwners(BlockOwners index, BlockRecord row) {
    if (row.references() < 2
        || row.references() > SparsePlanner.EXTENTS_MAX
        || SparseTable.isSparse(row)) {
      return List.of();
    }
    BlockId block = row.info().block();
    List<OwnedExtent> owners = new ArrayList<>();
    boolean isCandidate =
        index.visit(
            block,
            owner ->
                owner.extent().block().equals(block) // else an alias keeps all of it
                    && isSparse(row, owner.extent().length())
                    && owners.add(new OwnedExtent(owner.file(), owner.extent())));
    return isCandidate && owners.size() == row.references() ? owners : List.of();
  }

  private static boolean isSparse(BlockRecord row, long liveBytes) {
    return SparseTable.isSparse(row.withReferencedBytes(liveBytes));
  }
}
