package io.distfs.server.tier;

import io.distfs.rules.plan.BlockFiles;
import io.distfs.rules.plan.FileWalk;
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
import java.util.Objects;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the cold data that is not stored as its settings say, a page of files at a time. Needs a
 * complete {@link ReferenceTable}. Not thread-safe.
 */
final class MigrationPlanner implements FileWalk.Visitor {
  private final Selection selection;
  private final PackPlanner packs = new PackPlanner();
  private final List<Mover.Request> moves = new ArrayList<>();

  private final ObjLongConsumer<FileRange> postpone;
  private final IndexedBlocks indexed;
  private final FileWalk walk;
  private final DueRanges planned = new DueRanges();
  private @Nullable BlockFiles view;
  private boolean hasMovedBlocks;

  /** The work that one page has completed. */
  record Page(List<PackPlan> packs, List<Mover.Request> moves, boolean isLast) {
    long bytes() {
      return packs.stream().mapToLong(PackPlan::bytes).sum()
          + moves.stream().mapToLong(Mover.Request::bytes).sum();
    }
  }

  /** With what to tell of data that is too young, and the Unix time at which it is cold. */
  MigrationPlanner(
      Selection selection, List<FileRange> ranges, ObjLongConsumer<FileRange> postpone) {
    this.selection = selection;

    this.postpone = postpone;
    this.indexed = new IndexedBlocks(selection, postpone);

    this.walk = new FileWalk(selection.top(), this, ranges);
  }

  /** See {@link FileWalk#position}; for a pass over all files. */
  ByteString position() {
    return walk.position();
  }

  void seek(ByteString position) {
    walk.seek(position);
  }

  Page next(MetaReader reader) {
    hasMovedBlocks = new StorageTable(reader).hasMovedBlocks();
    view = new BlockFiles(reader, selection.top());
    moves.clear();
    boolean hasMore = walk.step(reader);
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

  /** Where it has found work. Only a later look shows that this is done. */
  List<FileRange> takePlanned() {
    return planned.takeAll();
  }

  @Override
  public boolean wantsInline(FileWalk.File file) {
    return (file.role() == FileWalk.Role.LIVE || file.role() == FileWalk.Role.SNAPSHOT)
        && file.policy().packs()
        && selection.includes(file)
        && isCold(file);
  }

  @Override
  public boolean wantsExtents(FileWalk.File file) {
    boolean hasSay = file.role() == FileWalk.Role.LIVE || file.role() == FileWalk.Role.SNAPSHOT;
    boolean isDue = hasSay && (hasMovedBlocks || file.policy().packs()) && isCold(file);
    return (isDue || file.role() == FileWalk.Role.TRASH) && selection.includes(file);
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
    IndexedBlocks.Decision decision =
        indexed.decide(Objects.requireNonNull(view), file, extent, target);
    if (decision == null || !decision.verdict().isDue()) {
      return;
    }
    BlockInfo block = decision.block();
    StorageClass wanted = decision.verdict().wanted();
    if (decision.verdict().packs() && !decision.owners().isEmpty()) {
      packs.add(
          new PackPlan.Kind(wanted, block.encoding().codec()), PackSource.of(decision.owners()));
    } else if (!wanted.equals(block.location().storageClass())) {
      moves.add(new Mover.Request(block.block(), wanted, block.length()));
    } else {
      return;
    }
    planned.add(FileRange.of(SnapshotIds.live(file.inode()), extent));
  }
}
