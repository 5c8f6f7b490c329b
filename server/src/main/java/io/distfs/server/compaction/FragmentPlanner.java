package io.distfs.server.compaction;

import io.distfs.rules.query.BlockOwners;
import io.distfs.rules.row.ExtentTable;
import io.distfs.rules.row.FileRange;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.ReferenceTable;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** Finds the 4 MiB windows of files in which many extents could be merged. Pure. */
final class FragmentPlanner {
  /** Background work rewrites a window with more mergeable extents than this. */
  static final int LAZY_EXTENTS = 256;

  /** The same on command. */
  static final int EAGER_EXTENTS = 8;

  static final int FILES_MAX = 16_384;

  /** A window of tiny extents is taken in several parts. */
  private static final int WINDOW_EXTENTS_MAX = 8192;

  private final int threshold;
  private final BiConsumer<InodeId, List<Extent>> fragmented;
  private final List<Extent> window = new ArrayList<>();
  private InodeId file = InodeId.ROOT;

  private FragmentPlanner(int threshold, BiConsumer<InodeId, List<Extent>> fragmented) {
    this.threshold = threshold;
    this.fragmented = fragmented;
  }

  /**
   * The first {@link #FILES_MAX} files that have a fragmented window, in order, with the bytes of
   * those.
   */
  static Map<InodeId, Long> files(ExtentTable table, ExtentTable.Inodes inodes, int threshold) {
    Map<InodeId, Long> files = new LinkedHashMap<>();
    new FragmentPlanner(
            threshold,
            (inode, window) -> {
              if (files.size() < FILES_MAX || files.containsKey(inode)) {
                files.merge(inode, bytes(window), Long::sum);
              }
            })
        .scan(table, inodes);
    return files;
  }

  /**
   * The next windows of a file from an offset on, as many as a plan holds. Extents in blocks that
   * are shared with clones are left out: rewriting them would duplicate their data.
   */
  static List<List<Extent>> windows(
      ExtentTable table, InodeId inode, long from, int threshold, Predicate<BlockId> isExclusive) {
    List<List<Extent>> windows = new ArrayList<>();
    AtomicInteger extents = new AtomicInteger();
    new FragmentPlanner(
            threshold,
            (_, window) -> {
              if (window.getLast().offset() >= from && extents.get() < SparsePlanner.EXTENTS_MAX) {
                List<Extent> own =
                    window.stream()
                        .filter(
                            extent -> extent.offset() >= from && isExclusive.test(extent.block()))
                        .toList();
                if (mergeable(own) > threshold) {
                  windows.add(own);
                  extents.addAndGet(own.size());
                }
              }
            })
        .scan(table, ExtentTable.Inodes.of(inode));
    return windows;
  }

  /** What one step has found, and the part of the range that it has not covered. */
  record Found<T>(T items, FileRange rest) {}

  /** As {@link #files}, in the first page of a range. */
  static Found<Map<InodeId, Long>> nextFiles(MetaReader reader, FileRange range, int threshold) {
    ExtentPage page = ExtentPage.read(reader, range);
    return new Found<>(files(page, ExtentTable.Inodes.ALL, threshold), page.rest());
  }

  /** The next windows in a range of one file. Needs a complete {@link ReferenceTable}. */
  static Found<List<List<Extent>>> nextWindows(MetaReader reader, FileRange range, int threshold) {
    InodeId inode = new InodeId(range.from().inode());
    long from = range.from().offset();

    ExtentPage page = ExtentPage.read(reader, range);
    BlockOwners owners = new BlockOwners(reader);
    Map<BlockId, Boolean> known = new HashMap<>();
    Predicate<BlockId> isExclusive =
        block -> known.computeIfAbsent(block, _ -> owners.isMergeable(inode, block));
    return new Found<>(windows(page, inode, from, threshold, isExclusive), page.rest());
  }

  /** The window in which an extent begins. */
  static FileRange window(OwnedExtent owned) {
    long from = windowOf(owned.extent()) * Extent.BLOCK_BYTES_MAX;
    return FileRange.of(
        owned.inode(), from, from + Math.min(Extent.BLOCK_BYTES_MAX, Long.MAX_VALUE - from));
  }

  static long bytes(List<Extent> extents) {
    return extents.stream().mapToLong(Extent::length).sum();
  }

  private void scan(ExtentTable table, ExtentTable.Inodes inodes) {
    table.forEach(
        inodes,
        (inode, extent) -> {
          if (!window.isEmpty()
              && (!inode.equals(file)
                  || windowOf(extent) != windowOf(window.getFirst())
                  || window.size() == WINDOW_EXTENTS_MAX)) {
            endWindow();
          }
          file = inode;
          window.add(extent);
        });
    endWindow();
  }

  private void endWindow() {
    if (mergeable(window) > threshold) {
      fragmented.accept(file, window);
    }
    window.clear();
  }

  private static long windowOf(Extent extent) {
    return extent.offset() / Extent.BLOCK_BYTES_MAX;
  }

  private static int mergeable(List<Extent> extents) {
    int count = 0;
    for (int i = 1; i < extents.size(); i++) {
      Extent left = extents.get(i - 1);
      Extent right = extents.get(i);
      // Snapshots can keep rewritten neighbours apart; rewriting them again would gain nothing.
      boolean isContiguous =
          left.block().equals(right.block())
              && left.blockOffset() + left.length() == right.blockOffset();
      count += left.end() == right.offset() && !isContiguous ? 1 : 0;
    }
    return count;
  }
}
