package io.distfs.server.tier;

import io.distfs.rules.plan.BlockFiles;
import io.distfs.rules.plan.FileWalk;
import io.distfs.rules.row.FileRange;
import io.distfs.server.compaction.OwnedExtent;
import io.distfs.shared.cache.LruMap;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.Extent;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.BlockId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.Mutation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides about a block as soon as one of its files wants it moved or packed, by looking up the
 * others. A block that lies as its files want costs no lookup. For one pass; not thread-safe.
 */
final class IndexedBlocks {
  /** About 6 MiB of the heap. */
  private static final int REMEMBERED_MAX = 65_536;

  /**
   * A block below both limits is packed. A full pack exceeds one of them, so packing comes to an
   * end.
   */
  private static final int SMALL_BYTES = 1 << 20;

  private static final int SMALL_REFERENCES = Mutation.Pack.RANGES_MAX / 4;

  private final Selection selection;
  private final ObjLongConsumer<FileRange> postpone;

  /** Shared blocks that were looked at, so that the next file of a pack does not repeat that. */
  private final Map<BlockId, Finding> findings = new LruMap<>(REMEMBERED_MAX, LruMap.Use.ACCESS);

  /**
   * What all files of a block want.
   *
   * @param owners all its extents if it is small; else none
   */
  record Decision(BlockInfo block, Verdict verdict, List<OwnedExtent> owners) {}

  private enum Finding {
    DECIDED,
    /** Some file keeps it from being packed or getting colder; any may still make it warmer. */
    HELD
  }

  /** With what to tell of an extent that waits for a younger file, and until which Unix time. */
  IndexedBlocks(Selection selection, ObjLongConsumer<FileRange> postpone) {
    this.selection = selection;
    this.postpone = postpone;
  }

  /** Null if the block stays as it is for now, or was decided before. */
  @Nullable Decision decide(
      BlockFiles files, FileWalk.File file, Extent extent, FileWalk.Target target) {
    StorageClass present = target.block().location().storageClass();
    StorageClass wish = Verdict.wish(file, present);
    // A file in the trash has no wish, but may just have left the block to others.
    if (file.role() != FileWalk.Role.TRASH && wish.equals(present) && !packs(file, target)) {
      return null;
    }
    Poll poll =
        new Poll(target, file.role() != FileWalk.Role.TRASH && Verdict.isWarmer(wish, present));
    if (target.references() == 1 && target.aliasReferences() <= 1) {
      return poll.add(file, extent) ? poll.result() : null;
    }
    BlockId block = target.block().block();
    Finding known = findings.get(block);
    if (known == Finding.DECIDED || (known == Finding.HELD && !poll.isWarming)) {
      return null;
    }
    boolean isDecided = files.visit(block, poll::add);
    findings.put(block, isDecided ? Finding.DECIDED : Finding.HELD);
    if (poll.coldSeconds > 0) {
      postpone.accept(FileRange.of(SnapshotIds.live(file.inode()), extent), poll.coldSeconds);
    }
    return isDecided ? poll.result() : null;
  }

  private static boolean packs(FileWalk.File file, FileWalk.Target target) {
    return file.policy().packs() && isSmall(target);
  }

  /** Packing would take a chunk out of the index of deduplication. */
  private static boolean isSmall(FileWalk.Target target) {
    BlockInfo block = target.block();
    return block.logicalLength() < SMALL_BYTES
        && target.references() <= SMALL_REFERENCES
        && !block.encoding().dedup()
        && !block.location().isMoved();
  }

  /** The wishes of the files of one block. */
  private final class Poll {
    private final FileWalk.Target target;
    private final StorageClass present;
    private final boolean isWarming;
    private final Verdict verdict;
    private final List<OwnedExtent> owners = new ArrayList<>(0);

    /** When the young files among them are cold; 0 if there are none. */
    private long coldSeconds;

    Poll(FileWalk.Target target, boolean isWarming) {
      this.target = target;
      this.present = target.block().location().storageClass();
      this.isWarming = isWarming;
      this.verdict = new Verdict(present);
    }

    /** Returns false if this file holds the block, whatever the others want. */
    boolean add(FileWalk.File file, Extent extent) {
      boolean canHold = file.role() == FileWalk.Role.LIVE && !isWarming;
      if (canHold
          && !Verdict.isWarmer(present, Verdict.wish(file, present))
          && !packs(file, target)) {
        return false;
      }
      verdict.add(file, selection);
      if (isSmall(target)) {
        owners.add(new OwnedExtent(file.inode(), extent));
      }
      if (selection.isCold(file)) {
        return true;
      }
      if (canHold || file.role() == FileWalk.Role.SNAPSHOT) {
        coldSeconds = Math.max(coldSeconds, Selection.coldSeconds(file));
      }
      return !canHold;
    }

    Decision result() {
      return new Decision(target.block(), verdict, owners);
    }
  }
}
