package io.distfs.server.compaction;

import io.distfs.server.leader.LeaderContext;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.BlockInfo;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.id.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/** Writes packs, leaving out the files that would hold up the others. Thread-safe. */
public final class Packer {
  private final LeaderContext context;
  private final Repacker repacker;
  private final boolean rewritesSingleBlocks;

  /** A pack that so many files reference. */
  public record Written(BlockInfo block, int files) {}

  /** Rewriting a single block pays only if it is sparse; else it would be repeated without end. */
  Packer(LeaderContext context, Repacker repacker, boolean rewritesSingleBlocks) {
    this.rewritesSingleBlocks = rewritesSingleBlocks;
    this.context = context;
    this.repacker = repacker;
  }

  /**
   * Writes a plan, in several blocks if space is short or a source is damaged.
   *
   * @param skipped told of each file that is left out: EIO if it is damaged, EBUSY for a mount's
   *     lease
   * @throws FsException if no file is to blame
   */
  public List<Written> write(PackPlan plan, BiConsumer<InodeId, FsException> skipped) {
    List<Written> written = new ArrayList<>();
    write(plan, skipped, written);
    return written;
  }

  private void write(
      PackPlan planned, BiConsumer<InodeId, FsException> skipped, List<Written> written) {
    PackPlan plan = planned.filter(source -> isFree(source, skipped)).orElse(null);
    if (plan == null || isPointless(plan)) {
      return;
    }
    try {
      repacker.pack(plan).ifPresent(written::add);
    } catch (FsException e) {
      boolean isDamaged = e.errno() == Errno.EIO && !plan.extents().isEmpty();
      boolean isTooLarge = e.errno() == Errno.ENOSPC && plan.bytes() > Repacker.SMALL_BYTES;
      if (e.errno() == Errno.EBUSY && plan.sources().stream().anyMatch(this::isBlocked)) {
        write(plan, skipped, written); // only the recall has shown that a mount is unresponsive
      } else if (e.errno() == Errno.EBUSY || (isDamaged && plan.isOfOneBlock())) {
        skipped.accept(plan.sources().getFirst().inode(), e);
      } else if ((isDamaged || isTooLarge) && plan.sources().size() > 1) {
        for (PackPlan half : plan.halves()) {
          if (isPointless(half)) {
            skipped.accept(half.sources().getFirst().inode(), e);
          } else {
            write(half, skipped, written);
          }
        }
      } else {
        throw e;
      }
    }
  }

  private boolean isPointless(PackPlan plan) {
    return !rewritesSingleBlocks && plan.isOfOneBlock();
  }

  private boolean isFree(PackSource source, BiConsumer<InodeId, FsException> skipped) {
    boolean isBlocked = isBlocked(source);
    if (isBlocked) {
      skipped.accept(
          source.inode(),
          new FsException(
              Errno.EBUSY,
              "an unresponsive mount has a write lease; resume it, or run 'distfs mounts evict' if it is gone"));
    }
    return !isBlocked;
  }

  private boolean isBlocked(PackSource source) {
    return source.data() instanceof InlineSegment
        && context.commands().isBlocked(List.of(source.inode()));
  }
}
