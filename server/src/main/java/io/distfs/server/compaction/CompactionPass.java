package io.distfs.server.compaction;

import io.distfs.rules.query.StateFacts;
import io.distfs.rules.query.StoragePolicies;
import io.distfs.rules.query.StoredExtents;
import io.distfs.rules.row.ExtentTable;
import io.distfs.rules.row.FileRange;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.ReferenceTable;
import io.distfs.server.leader.LeaderContext;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.runtime.Ordered;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One pass over some files: plans, and carries the plans out. One thread works; any reads its
 * progress.
 */
final class CompactionPass {
  /** Sparse blocks are emptied in groups, within which neighbouring extents meet and merge. */
  private static final long GROUP_BYTES_MAX = 32L << 20;

  /** A group frees nothing until it is all copied, so it is small when space is low. */
  private static final long GROUP_BYTES_MIN = 1L << 20;

  /** After so many failures in a row the cause is not in single blocks. */
  private static final int FAILURES_MAX = 32;

  private final LeaderContext context;
  private final Repacker repacker;
  private final boolean throttled;
  private volatile long bytesLeft;
  private long scanNanos;
  private long blocksWritten;
  private long headroomBytes;
  private int failuresInARow;
  private @Nullable FsException skipped;
  private BiConsumer<InodeId, FsException> onFailure = (_, _) -> {};

  /** A throttled pass rests as long as it works, unless space is low. */
  CompactionPass(LeaderContext context, Repacker repacker, boolean throttled) {
    this.context = context;
    this.repacker = repacker;
    this.throttled = throttled;
  }

  /** Sets what is told of each file that has extents which could not be rewritten. */
  void onFailure(BiConsumer<InodeId, FsException> listener) {
    onFailure = listener;
  }

  /** Bytes to copy in the current phase. */
  long bytesLeft() {
    return bytesLeft;
  }

  /** Time spent on reading the metadata. */
  long scanNanos() {
    return scanNanos;
  }

  boolean hasWritten() {
    return blocksWritten > 0;
  }

  /** Throws why some blocks had to be left as they are, if any were. */
  void requireComplete() {
    if (skipped != null) {
      throw skipped;
    }
  }

  /** Empties the blocks with less than that share live. */
  void emptySparse(ExtentTable.Inodes inodes, int percent) {
    long limit = scan(StoredExtents::blockLimit); // or writers could keep the pass going for ever
    if (inodes.equals(ExtentTable.Inodes.ALL) && read(ReferenceTable::isComplete)) {
      emptyQueued(new SparseQueue(percent, limit));
      return;
    }
    for (long next = 0; next < limit; ) {
      long from = next;
      long before = blocksWritten;
      SparsePlanner.Plan plan =
          scan(table -> SparsePlanner.plan(table.withHistory(), inodes, from, limit, percent));
      empty(plan.blocks(), plan.liveBytes());
      if (!plan.partial() || blocksWritten == before) {

        next = plan.end();
      }
    }
    bytesLeft = 0;
  }

  private void emptyQueued(SparseQueue queue) {

    while (queue.hasNext()) {
      SparseQueue.Page page = read(queue::next);
      empty(page.blocks(), page.liveBytes());
    }
    bytesLeft = 0;
  }

  /**
   * Empties the sparse blocks that shared bytes hide from {@link #emptySparse}. Reads all block
   * rows.
   */
  void emptyShared() {
    if (!read(ReferenceTable::isComplete)) {
      return;
    }
    SharedBlockScan blocks = new SharedBlockScan(scan(StoredExtents::blockLimit));
    while (blocks.hasNext()) {
      SparseQueue.Page page = read(blocks::next);
      empty(page.blocks(), page.liveBytes());
    }
    bytesLeft = 0;
  }

  private void empty(List<List<OwnedExtent>> planned, long liveBytes) {
    bytesLeft = liveBytes;
    PackPlanner packs = new PackPlanner();
    for (Iterator<List<OwnedExtent>> blocks = planned.iterator(); blocks.hasNext(); ) {
      nextGroup(blocks, packs).forEach(this::rewrite);
      (blocks.hasNext() && !context.capacity().isLow() ? packs.takeFull() : packs.takeAll())
          .forEach(this::writePack);
    }
  }

  /** Blocks of several files go to the planner of packs instead. */
  private Map<InodeId, List<Extent>> nextGroup(
      Iterator<List<OwnedExtent>> blocks, PackPlanner packs) {
    Map<InodeId, List<Extent>> files = new LinkedHashMap<>();
    boolean isLow = context.capacity().isLow();
    long room =
        Math.clamp(context.capacity().headroomBytes() / 8, GROUP_BYTES_MIN, GROUP_BYTES_MAX);
    while (room > 0 && blocks.hasNext()) {
      List<OwnedExtent> owners = blocks.next();
      BlockId block = owners.getFirst().extent().block();
      BlockInfo row = context.facts(facts -> Optional.ofNullable(facts.block(block))).orElse(null);
      if (row == null) {
        continue;
      }
      if (repacker.isOutOfReach(row)) {
        skipped =
            new FsException(
                Errno.EHOSTDOWN,
                "some blocks are in a store that is unavailable; see 'distfs stores'");
        continue;
      }
      long live = owners.stream().mapToLong(owned -> owned.extent().length()).sum();
      if (isLow && wouldGrow(row, live, context.facts(StateFacts::clusterMap).replicas())) {
        continue;
      }
      room -= live;
      if (SparsePlanner.needsPack(owners, row)) {
        packs.add(kindOf(owners.getFirst().inode(), row), PackSource.of(owners));
      } else {
        owners.forEach(
            owned ->
                files.computeIfAbsent(owned.inode(), _ -> new ArrayList<>()).add(owned.extent()));
      }
    }
    files.values().forEach(extents -> extents.sort(Comparator.comparingLong(Extent::offset)));
    return files;
  }

  /**
   * What is left of a moved block lands replicated, which can take more local space than all of it
   * does now.
   */
  private static boolean wouldGrow(BlockInfo row, long liveBytes, int replicas) {
    return row.location().storageClass() instanceof StorageClass.Coded code
        ? liveBytes * replicas * code.data() >= (long) row.logicalLength() * code.shards()
        : row.location().isMoved();
  }

  private PackPlan.Kind kindOf(InodeId owner, BlockInfo row) {
    return new PackPlan.Kind(
        context.read(reader -> new StoragePolicies(reader, InodeId.ROOT).of(owner).storageClass()),
        row.encoding().codec());
  }

  private void writePack(PackPlan plan) {
    long began = Scheduler.current().nanos();
    while (true) {
      try {
        blocksWritten += new Packer(context, repacker, true).write(plan, this::skip).size();
        break;
      } catch (FsException e) {
        if (e.errno() != Errno.ENOSPC || !repacker.isFreeing()) {
          throw e;
        }
        context.pause();
      }
    }
    copied(plan.bytes(), began);
  }

  private void skip(InodeId inode, FsException cause) {
    skipped = cause;
    onFailure.accept(inode, cause);
  }

  private void copied(long bytes, long beganNanos) {
    long left = bytesLeft;
    bytesLeft = Math.max(0, left - bytes);
    if (throttled && !context.capacity().isLow()) {
      context.rest(Scheduler.current().nanos() - beganNanos);
    }
  }

  /**
   * Rewrites the windows with more mergeable extents than the threshold, in the files that the
   * filter accepts. That takes space before it frees any, so it returns false if space stays low.
   */
  boolean defragment(FileRange range, int threshold, Predicate<InodeId> filter) {
    for (FileRange rest = range; !rest.isEmpty(); ) {
      Map<InodeId, Long> files = new LinkedHashMap<>();
      while (!rest.isEmpty() && files.size() < FragmentPlanner.FILES_MAX) {
        FileRange unread = rest;
        var found = read(reader -> FragmentPlanner.nextFiles(reader, unread, threshold));
        found.items().forEach((file, bytes) -> files.merge(file, bytes, Long::sum));
        rest = found.rest();
      }
      long left = files.values().stream().mapToLong(Long::longValue).sum();
      for (Map.Entry<InodeId, Long> file : files.entrySet()) {
        bytesLeft = left;
        if (filter.test(file.getKey()) && !defragmentFile(range.within(file.getKey()), threshold)) {
          return false;
        }
        left -= file.getValue();
      }
      bytesLeft = 0;
    }
    return true;
  }

  private boolean defragmentFile(FileRange range, int threshold) {
    InodeId inode = new InodeId(range.from().inode());
    long size =
        scan(
            table -> Optional.ofNullable(table.attributes(inode)).map(Attributes::size).orElse(0L));
    long end = Math.min(size, range.to().offset());
    long before = blocksWritten;
    for (long next = range.from().offset(); next < end; ) {
      if (headroomBytes <= 0 && !makeHeadroom(inode, blocksWritten > before)) {
        return false;
      }
      FileRange unread = FileRange.of(inode, next, end);
      var found = read(reader -> FragmentPlanner.nextWindows(reader, unread, threshold));
      next = found.rest().from().offset();
      for (List<Extent> window : found.items()) {
        rewrite(inode, window);
        headroomBytes =
            Math.min(
                headroomBytes - FragmentPlanner.bytes(window), context.capacity().headroomBytes());
        if (headroomBytes <= 0) {
          next = window.getLast().end();
          break;
        }
      }
    }
    // After a part of a file, the queue of sparse blocks spares the scan of all of it.
    if (blocksWritten > before && range.from().offset() == 0 && end == size) {
      emptySparse(ExtentTable.Inodes.of(inode), SparsePlanner.EAGER_PERCENT);
    }
    return true;
  }

  /** Reports lag, so the pass counts its own writes and measures again when they are used up. */
  private boolean makeHeadroom(InodeId inode, boolean leftSparseBlocks) {
    if (leftSparseBlocks) {
      long left = bytesLeft;
      emptySparse(ExtentTable.Inodes.of(inode), SparsePlanner.EAGER_PERCENT);
      bytesLeft = left;
    }
    if (hasWritten()) {
      context.awaitDeletions();
    }
    headroomBytes = context.capacity().headroomBytes() - Extent.BLOCK_BYTES_MAX;
    return headroomBytes > 0;
  }

  private void rewrite(InodeId inode, List<Extent> extents) {
    for (int next = 0; next < extents.size(); ) {
      int first = next;
      int bytes = 0;
      while (next < extents.size()
          && next - first < Mutation.SEGMENTS_MAX
          && bytes + extents.get(next).length() <= Extent.BLOCK_BYTES_MAX) {
        bytes += extents.get(next++).length();
      }
      long began = Scheduler.current().nanos();
      writeBlock(inode, extents.subList(first, next));
      copied(bytes, began);
    }
  }

  /** Halves what finds no space or has a damaged source, so that the rest still moves. */
  private void writeBlock(InodeId inode, List<Extent> extents) {
    while (true) {
      try {
        blocksWritten += repacker.repack(inode, extents) ? 1 : 0;
        failuresInARow = 0;
        return;
      } catch (FsException e) {
        boolean full = e.errno() == Errno.ENOSPC;
        if (!full && e.errno() != Errno.EIO) {
          onFailure.accept(inode, e);
          throw e;
        }
        List<List<Extent>> halves = full ? halveByCount(extents) : halveBySource(extents);
        if (!halves.isEmpty()) {
          halves.forEach(half -> writeBlock(inode, half));
          return;
        }
        if (!full || !repacker.isFreeing()) {
          skip(inode, e);
          if (++failuresInARow == FAILURES_MAX) {
            throw e;
          }
          return;
        }
        context.pause();
      }
    }
  }

  private static List<List<Extent>> halveByCount(List<Extent> extents) {
    int half = extents.size() / 2;
    return half == 0 || FragmentPlanner.bytes(extents) <= Repacker.SMALL_BYTES
        ? List.of()
        : List.of(extents.subList(0, half), extents.subList(half, extents.size()));
  }

  private static List<List<Extent>> halveBySource(List<Extent> extents) {
    List<BlockId> blocks = extents.stream().map(Extent::block).distinct().toList();
    Set<BlockId> first = Ordered.copyOf(blocks.subList(0, blocks.size() / 2));
    return first.isEmpty()
        ? List.of()
        : List.copyOf(
            extents.stream()
                .collect(Collectors.partitioningBy(extent -> first.contains(extent.block())))
                .values());
  }

  private <T> T scan(Function<StoredExtents, T> reading) {
    return read(reader -> reading.apply(new StoredExtents(reader, context::requireActive)));
  }

  private <T> T read(Function<MetaReader, T> reading) {
    context.requireActive();
    long began = Scheduler.current().nanos();
    try {
      return context.read(reading);
    } finally {
      scanNanos += Scheduler.current().nanos() - began;
    }
  }
}
