package io.distfs.server.replication;

import io.distfs.shared.id.BlockId;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * What the block service asks the replicated state, as this server has applied it. Thread-safe; may
 * block on the disk.
 */
public interface BlockTable {
  /** Whether the block table names the block. */
  boolean contains(BlockId block);

  /**
   * Blocks queued for deletion on this server, in order of their sequence.
   *
   * @param after only those with a greater sequence
   */
  List<Reclaim> reclaims(long after, int countMax);

  /** Sequence of the newest row ever queued for deletion on this server; 0 if there was none. */
  long newestReclaim();

  /**
   * Runs with a test that says whether a block is rubbish for ever, judged on one snapshot: not in
   * the table, in no open grant, and granted at some time.
   */
  void withRubbishTest(Consumer<Predicate<BlockId>> user);

  /**
   * Makes the applied state survive the loss of this server's log. A recovery from an earlier state
   * would need the blocks that compaction has freed since, for data that was never overwritten.
   */
  void secureState();

  /**
   * As {@link #secureState} if any of these blocks is still in the table, as one is that has moved
   * to a store.
   */
  default void secureStateFor(List<Reclaim> deletions) {}

  /** Bytes reserved in files of all servers, for which room is promised. */
  long reservedBytes();

  /** One block to delete here, and whether compaction freed it. */
  record Reclaim(long sequence, BlockId block, boolean repacked) {}
}
