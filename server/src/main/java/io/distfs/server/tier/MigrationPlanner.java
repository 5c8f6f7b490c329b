package io.distfs.server.tier;

import io.distfs.rules.plan.BlockFiles;
import io.distfs.rules.plan.FileWalk;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.FileRange;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.StorageTable;
import io.distfs.server.compaction.PackPlan;
import io.distfs.server.compaction.PackPlanner;
import io.distfs.server.compaction.PackSource;
import io.distfs.server.leader.DueRanges;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.SnapshotIds;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the cold data that is not stored as its settings say, a page of files at a time. Not
 * thread-safe.
 */
final class MigrationPlanner implements FileWalk.Visitor {
  private final Selection selection;
  private final PackPlanner packs = new PackPlanner();
  private final List<Mover.Request> moves = new ArrayList<>();
  private final Scope scope;
  private final ObjLongConsumer<FileRange> postpone;
  private final IndexedBlocks indexed;
  private final DueRanges planned = new DueRanges();
  private @Nullable BlockFiles view;
  private boolean hasMovedBlocks;
  private SharedBlocks blocks;
  private FileWalk walk;
  private boolean isFirstWalk = true;
  private boolean isUnsettled;

  /**
   * What a pass reads.
   *
   * @param isIndexed whether the {@link ReferenceTable} is complete
   */
  record Scope(List<FileRange> ranges, boolean isIndexed) {
    static final Scope ALL = new Scope(List.of(FileRange.ALL), true);

    /** Any file may share a block, and only reading all of them shows which do. */
    static final Scope UNINDEXED = new Scope(List.of(FileRange.ALL), false);
  }

  /** The work that one page has completed. */
  record Page(List<PackPlan> packs, List<Mover.Request> moves, boolean isLast) {
    long bytes() {
      return packs.stream().mapToLong(PackPlan::bytes).sum()
          + moves.stream().mapToLong(Mover.Request::bytes).sum();
    }
  }

  /** With what to tell of data that is too young, and the Unix time at which it is cold. */
  MigrationPlanner(Selection selection, Scope scope, ObjLongConsumer<FileRange> postpone) {
    this.selection = selection;
    this.scope = scope;
    this.postpone = postpone;
    this.indexed = new IndexedBlocks(selection, postpone);
    this.blocks = new SharedBlocks(selection, 0);
    this.walk = new FileWalk(selection.top(), this, scope.ranges);
  }

  /** See {@link FileWalk#position}; for {@link Scope#ALL}. */
  ByteString position() {
    return walk.position();
  }

  void seek(ByteString position) {
    walk.seek(position);
  }

  Page next(MetaReader reader) {
    hasMovedBlocks = new StorageTable(reader).hasMovedBlocks();
    view = scope.isIndexed ? new BlockFiles(reader, selection.top()) : null;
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

  /** Where it has found work. Only a later look shows that this is done. */
  List<FileRange> takePlanned() {
    return planned.takeAll();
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

  @Override
  public boolean wantsExtents(FileWalk.File file) {
    boolean hasSay = file.role() == FileWalk.Role.LIVE || file.role() == FileWalk.Role.SNAPSHOT;
    boolean isDue = hasSay && (hasMovedBlocks || file.policy().packs()) && isCold(file);
    if (scope.isIndexed) {
      return (isDue || file.role() == FileWalk.Role.TRASH) && selection.includes(file);
    }
    // A live file that is passed over keeps its blocks as they are: their references stay
    // incomplete.
    return isDue || hasMovedBlocks || file.role() != FileWalk.Role.LIVE;
  }

  private boolean isCold(FileWalk.File file) {
    boolean isCold = selection.isCold(file);
    if (!isCold) {
      postpone.accept(walk.rangeOf(file), Selection.coldSeconds(file));
    }
    return isCold;
  }

  @Override
  public void inline(FileWalk.File file, List<InlineSegment> segments) {
    planned.add(walk.rangeOf(file));
    packs.addInline(file, segments);
  }

  @Override
  public void extent(FileWalk.File file, Extent extent, FileWalk.Target target) {
    SharedBlocks.Complete complete =
        view == null
            ? blocks.add(file, extent, target)
            : indexed.decide(view, file, extent, target);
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
    } else {
      return;
    }
    planned.add(FileRange.of(SnapshotIds.live(file.inode()), extent));
  }
}
