package io.distfs.server.replication;

import io.distfs.server.block.BlockStorage;
import io.distfs.shared.id.BlockId;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes blocks that lie in the store and that no command can ever name: their writer crashed
 * before the commit, or a crash undid their deletion. Confined to one thread.
 *
 * <p>Judged on one snapshot of the state as applied here, which may lag: a block granted later lies
 * at or above that snapshot's next id, one that may still be committed lies in an open grant, and
 * both are kept.
 */
public final class Sweeper {

  private static final int BLOCKS_PER_LINE = 1024;
  private static final Logger LOG = LoggerFactory.getLogger(Sweeper.class);

  private final BlockTable table;
  private final BlockStorage store;

  /** A sweeper of one store. */
  public Sweeper(BlockTable table, BlockStorage store) {
    this.table = table;
    this.store = store;
  }

  /** Deletes the garbage among these blocks. */
  public void sweep(List<BlockId> candidates) {
    List<BlockId> rubbish = new ArrayList<>();
    table.withRubbishTest(isRubbish -> candidates.stream().filter(isRubbish).forEach(rubbish::add));
    if (!rubbish.isEmpty()) {
      table.secureState(); // some may have been freed by compaction a moment ago
      rubbish.forEach(store::delete);
      store.sync();
      for (int from = 0; from < rubbish.size(); from += BLOCKS_PER_LINE) {
        List<BlockId> line =
            rubbish.subList(from, Math.min(rubbish.size(), from + BLOCKS_PER_LINE));
        LOG.info("deleted {} unreferenced blocks: {}", line.size(), line);
      }
    }
  }
}
