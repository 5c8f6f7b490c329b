package io.distfs.server.compaction;

import io.distfs.rules.row.ExtentTable;
import io.distfs.server.block.BlockStoreSettings;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SnapshotIds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.stream.Collectors;

/**
 * Picks the blocks whose emptying frees the most space for each byte copied, by scanning extents:
 * those of one file, or all while there is no {@link SparseQueue}. Pure.
 */
final class SparsePlanner {
  /**
   * Background work empties a block with less than this share live: it copies less than it frees.
   */
  static final int LAZY_PERCENT = 50;

  /** On command and when space is low: up to nine bytes copied for one freed. */
  static final int EAGER_PERCENT = 90;

  /** For an overwritten file, once writes are refused: up to 49 bytes copied for one freed. */
  static final int LAST_RESORT_PERCENT = 98;

  /** Bounds of one plan, which then takes about 15 MiB of the heap. */
  static final int EXTENTS_MAX = 131_072;

  static final int BLOCKS_MAX = 16_384;

  private static final Comparator<Candidate> EMPTIEST_FIRST =
      Comparator.comparingDouble(
              (Candidate each) -> (double) each.usage().bytes() / each.row().length())
          .thenComparing(each -> each.usage().block());

  private final ExtentTable table;
  private final int percent;
  private final PriorityQueue<Candidate> best = new PriorityQueue<>(EMPTIEST_FIRST.reversed());
  private long extents;
  private long liveBytes;

  private boolean partial;

  private record Candidate(BlockCensus.Usage usage, ExtentTable.Referenced row) {}

  /**
   * What to do in one range of block IDs.
   *
   * @param blocks for each block to empty, best first, all extents that reference it
   * @param end the first block ID that was not looked at
   * @param partial whether more blocks below {@code end} qualify than a plan holds
   * @param liveBytes to copy for all that qualify
   */
  record Plan(List<List<OwnedExtent>> blocks, long end, boolean partial, long liveBytes) {}

  private SparsePlanner(ExtentTable table, int percent) {
    this.table = table;
    this.percent = percent;
  }

  /** Plans for the blocks {@code from <= id < to} that only these inodes reference. */
  static Plan plan(ExtentTable table, ExtentTable.Inodes inodes, long from, long to, int percent) {
    SparsePlanner planner = new SparsePlanner(table, percent);
    long end = planner.choose(BlockCensus.take(table, inodes, from, to));
    List<List<OwnedExtent>> blocks =
        planner.best.isEmpty() ? List.of() : planner.collectOwners(inodes);
    return new Plan(blocks, end, planner.partial, planner.liveBytes);
  }

  private long choose(BlockCensus census) {
    census.forEach(this::consider);
    return census.end();
  }

  private void consider(BlockCensus.Usage usage) {

    if (!isBelow(usage, Extent.BLOCK_BYTES_MAX, percent) || usage.extents() > EXTENTS_MAX) {
      return;
    }
    ExtentTable.Referenced row = table.referenced(usage.block());
    long gain = allocated(row.storedLength()) - allocated(row.stored(usage.bytes()));
    if (row.references() != usage.extents()
        || gain <= 0
        || !isBelow(usage, row.length(), percent)) {
      return;
    }

    liveBytes += usage.bytes();
    extents += usage.extents();
    best.add(new Candidate(usage, row));
    while (extents > EXTENTS_MAX || best.size() > BLOCKS_MAX) {
      extents -= best.remove().usage().extents();
      partial = true;
    }
  }

  private List<List<OwnedExtent>> collectOwners(ExtentTable.Inodes inodes) {
    Map<BlockId, List<OwnedExtent>> owners = new HashMap<>();
    best.forEach(each -> owners.put(each.usage().block(), new ArrayList<>(each.usage().extents())));
    table.forEach(
        inodes,
        (inode, extent) -> {
          List<OwnedExtent> ofBlock = owners.get(extent.block());
          if (ofBlock != null) {
            ofBlock.add(new OwnedExtent(inode, extent));
          }
        });
    return best.stream()
        .sorted(EMPTIEST_FIRST)
        .map(candidate -> Objects.requireNonNull(owners.get(candidate.usage().block())))
        .toList();
  }

  /** Whether only a pack can take the data of a block: it is of several files, or in tiny parts. */
  static boolean needsPack(List<OwnedExtent> owners, BlockInfo block) {
    return isShared(owners)
        || !gainsWithoutPack(
            owners,
            new ExtentTable.Referenced(
                block.logicalLength(), owners.size(), block.length(), false));
  }

  private static boolean isShared(List<OwnedExtent> owners) {
    InodeId first = SnapshotIds.live(owners.getFirst().inode());
    return owners.stream().anyMatch(owner -> !SnapshotIds.live(owner.inode()).equals(first));
  }

  /**
   * Without a pack each file gets a block of its own, so many small clones can take more than they
   * shared.
   */
  private static boolean gainsWithoutPack(List<OwnedExtent> owners, ExtentTable.Referenced row) {
    Map<InodeId, Long> bytes =
        owners.stream()
            .collect(
                Collectors.groupingBy(
                    OwnedExtent::inode, Collectors.summingLong(each -> each.extent().length())));
    return bytes.values().stream().mapToLong(row::stored).map(SparsePlanner::allocated).sum()
        < allocated(row.storedLength());
  }

  private static boolean isBelow(BlockCensus.Usage usage, long length, int percent) {
    return 100L * usage.bytes() < percent * length;
  }

  /** What a block of that length takes of a block file. */
  static long allocated(long bytes) {
    return Math.ceilDiv(bytes, BlockStoreSettings.UNIT_BYTES_DEFAULT)
        * BlockStoreSettings.UNIT_BYTES_DEFAULT;
  }
}
