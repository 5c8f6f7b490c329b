package io.distfs.server.tier;

import io.distfs.rules.plan.FileWalk;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.StorageTable;
import io.distfs.server.compaction.PackPlan;
import io.distfs.server.compaction.PackPlanner;
import io.distfs.server.compaction.PackSource;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.StorageClass;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Finds the cold data that is not stored as its settings say, a page of files at a time. Pure; not
 * thread-safe.
 */
final class MigrationPlanner implements FileWalk.Visitor {
  private final Selection selection;
  private final PackPlanner packs = new PackPlanner();
  private final List<Mover.Request> moves = new ArrayList<>();
  private boolean hasMovedBlocks;
  private SharedBlocks blocks;
  private FileWalk walk;
  private boolean isFirstWalk = true;
  private boolean isUnsettled;
  private long nextColdSeconds = Long.MAX_VALUE;

  /** The work that one page has completed. */
  record Page(List<PackPlan> packs, List<Mover.Request> moves, boolean isLast) {
    long bytes() {
      return packs.stream().mapToLong(PackPlan::bytes).sum()
          + moves.stream().mapToLong(Mover.Request::bytes).sum();
    }
  }

  MigrationPlanner(Selection selection) {
    this.selection = selection;
    this.blocks = new SharedBlocks(selection, 0);
    this.walk = new FileWalk(selection.top(), this);
  }

  Page next(MetaReader reader) {
    hasMovedBlocks = new StorageTable(reader).hasMovedBlocks();
    moves.clear();
    boolean hasMore = walk.step(reader) || beginNextWalk(reader);
    List<PackPlan> plans = new ArrayList<>();
    for (PackPlan plan : hasMore ? packs.takeFull() : packs.takeAll()) {
      if (!plan.isOfOneBlock()) {
        plans.add(plan);
      } else if (!plan.kind().storageClass().equals(StorageClass.REPLICAS)) {
        moves.add(
            new Mover.Request(
                plan.extents().getFirst().block(), plan.kind().storageClass(), plan.bytes()));
      }
    }
    return new Page(plans, List.copyOf(moves), !hasMore);
  }

  /** Whether concurrent changes may have hidden some work. */
  boolean isUnsettled() {
    return isUnsettled;
  }

  /** When the next file that was too young becomes cold, in seconds since the epoch. */
  OptionalLong nextColdSeconds() {
    return nextColdSeconds == Long.MAX_VALUE
        ? OptionalLong.empty()
        : OptionalLong.of(nextColdSeconds);
  }

  private boolean beginNextWalk(MetaReader reader) {
    isUnsettled |= blocks.hasChanged(new StateFacts(reader)::references);
    OptionalLong from = blocks.end();
    blocks = new SharedBlocks(selection, from.orElse(0));
    walk = new FileWalk(selection.top(), this);
    isFirstWalk = false;
    return from.isPresent();
  }

  @Override
  public boolean wantsInline(FileWalk.File file) {
    return isFirstWalk
        && (file.role() == FileWalk.Role.LIVE || file.role() == FileWalk.Role.SNAPSHOT)
        && file.policy().packs()
        && selection.includes(file)
        && isCold(file);
  }

  /**
   * A live file that is passed over keeps all its blocks as they are: their references stay
   * incomplete.
   */
  @Override
  public boolean wantsExtents(FileWalk.File file) {
    boolean isDue = (hasMovedBlocks || file.policy().packs()) && isCold(file);
    return isDue || hasMovedBlocks || file.role() != FileWalk.Role.LIVE;
  }

  private boolean isCold(FileWalk.File file) {
    boolean isCold = selection.isCold(file);
    if (!isCold) {
      nextColdSeconds = Math.min(nextColdSeconds, Selection.coldAt(file).seconds() + 1);
    }
    return isCold;
  }

  @Override
  public void inline(FileWalk.File file, List<InlineSegment> segments) {
    packs.addInline(file, segments);
  }

  @Override
  public void extent(FileWalk.File file, Extent extent, FileWalk.Target target) {
    SharedBlocks.Complete complete = blocks.add(file, extent, target);
    if (complete == null || !complete.verdict().isDue()) {
      return;
    }
    BlockInfo block = complete.block();
    StorageClass wanted = complete.verdict().wanted();
    if (complete.verdict().packs() && !complete.owners().isEmpty()) {
      packs.add(
          new PackPlan.Kind(wanted, block.encoding().codec()), PackSource.of(complete.owners()));
    } else if (!wanted.equals(block.location().storageClass())) {
      moves.add(new Mover.Request(block.block(), wanted, block.length()));
    }
  }
}
