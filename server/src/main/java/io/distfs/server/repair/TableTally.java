package io.distfs.server.repair;

import io.distfs.rules.row.BlockRow;
import io.distfs.shared.id.BlockId;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What one pass has counted, kept current without another. Degraded blocks are watched: counted
 * apart, and read again by ID until they are whole. Not thread-safe.
 *
 * <p>A row that degrades after the pass counted it as whole enters the totals twice. That
 * overstates the bytes of servers in service, but never the shortage of replicas.
 */
final class TableTally {
  /** With more degraded blocks than this, passes do the counting. */
  static final int WATCHED_MAX = 4_096;

  private final SortedSet<BlockId> watched = new TreeSet<>();
  private final Findings ofUnwatched;
  private Findings ofWatched;
  private Census total;
  private Topology recountedWith;
  private long recountedIndex;
  private boolean hasNews;

  /** Takes over empty findings. */
  TableTally(Findings findings) {
    ofUnwatched = findings;
    ofWatched = findings.sibling();
    total = findings.census();
    recountedWith = total.cluster();
  }

  /** Counts the next row of the pass. */
  void visit(BlockRow row, Topology cluster) {
    boolean isWatched =
        watched.contains(row.block()) || (cluster.isDegraded(row) && watch(row.block()));
    (isWatched ? ofWatched : ofUnwatched).visit(row, cluster);
  }

  /** Includes a block in the next recount; false if only another pass can count it. */
  boolean watch(BlockId block) {
    if (!watched.contains(block)
        && (watched.size() == WATCHED_MAX || !ofUnwatched.census().status(0).isWhole())) {
      return false;
    }
    watched.add(block);
    hasNews = true;
    return true;
  }

  /** Whether {@link #total} lacks a change of which {@link #watch} was told. */
  boolean hasNews() {
    return hasNews;
  }

  boolean needsRecount(long appliedIndex, Topology cluster) {
    return !watched.isEmpty()
        && (hasNews
            || ofWatched.hasWork()
            || appliedIndex != recountedIndex
            || !cluster.resembles(recountedWith));
  }

  /** Reads the watched rows. Not before the pass has ended. */
  void recount(RepairSnapshot state, Topology cluster) {
    ofWatched = ofUnwatched.sibling();
    for (BlockId block : List.copyOf(watched)) {
      BlockRow row = state.row(block);
      boolean isDegraded = row != null && cluster.isDegraded(row);
      if (row != null) {
        (isDegraded ? ofWatched : ofUnwatched).visit(row, cluster);
      }
      if (!isDegraded) {
        watched.remove(block);
      }
    }
    total = ofUnwatched.census().plus(ofWatched.census());
    recountedWith = cluster;
    recountedIndex = state.appliedIndex();
    hasNews = false;
  }

  /**
   * Of all rows, as of the last recount. It never changes after that, so other threads may read it.
   */
  Census total() {
    return total;
  }

  /** What only another pass can update. */
  Findings ofUnwatched() {
    return ofUnwatched;
  }

  int watchedCount() {
    return watched.size();
  }
}
