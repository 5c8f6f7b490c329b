package io.distfs.server.tier;

import io.distfs.rules.plan.FileWalk;
import io.distfs.rules.query.StateFacts;
import io.distfs.rules.row.WalkRecord;
import io.distfs.server.compaction.PackPlan;
import io.distfs.server.compaction.PackPlanner;
import io.distfs.server.compaction.Packer;
import io.distfs.server.task.Step;
import io.distfs.server.task.Task;
import io.distfs.server.task.WalkCheckpoint;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Walk;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The leader's task that keeps inline data below {@code pack-inline-above}, whatever the settings
 * of the files. At {@link Limits#INLINE_TOTAL_BYTES_MAX} each new small file would take a block of
 * its own. Its walk goes on where it last stopped. Confined to its lane.
 */
public final class InlineRelief implements Task, FileWalk.Visitor {
  /** A younger file is probably still being written. */
  private static final long IDLE_SECONDS = 10;

  private static final Duration REST_MIN = Duration.ofSeconds(2);

  /** After a walk that has not found enough, in multiples of its reading time. */
  private static final int REST_FACTOR = 10;

  private final TierContext context;
  private final LongSupplier limitBytes;
  private PackPlanner packs = new PackPlanner();
  private @Nullable Pass pass;
  private boolean isRelieving;
  private long scanNanos;
  private String obstacle = "";

  /** Whether this term has looked for a stored position. */
  private boolean isResumed;

  private record Pass(FileWalk walk, WalkCheckpoint checkpoint) {}

  /** With the source of {@code pack-inline-above}. */
  public InlineRelief(TierContext context, LongSupplier limitBytes) {
    this.context = context;
    this.limitBytes = limitBytes;
  }

  @Override
  public Step step() {
    if (!isNeeded()) {
      packs = new PackPlanner();
      scanNanos = 0;
      return Step.IDLE;
    }
    Pass current = pass == null ? begin() : pass;
    long began = context.clock().nanos();
    boolean hasMore =
        context
            .cluster()
            .read(
                reader -> {
                  current.walk.skipToInline(reader);
                  return current.walk.step(reader);
                });
    scanNanos += context.clock().nanos() - began;
    pass = hasMore ? current : null;
    if (hasMore) {
      current.checkpoint.advance(current.walk::position);
    } else {
      current.checkpoint.complete(() -> ByteString.EMPTY);
    }
    for (PackPlan plan : hasMore ? packs.takeFull() : packs.takeAll()) {
      List<Packer.Written> _ =
          context.packer().write(plan, (_, cause) -> obstacle = cause.detail());
    }
    return hasMore || !isNeeded()
        ? Step.MORE
        : new Step.Waiting(obstacle, REST_MIN.plusNanos(REST_FACTOR * scanNanos));
  }

  private Pass begin() {
    WalkRecord stored = context.cluster().progress(Walk.INLINE_RELIEF);
    FileWalk walk = new FileWalk(InodeId.ROOT, this);
    if (!isResumed) {
      walk.seek(stored.position());
      isResumed = true;
    }
    scanNanos = 0;
    obstacle = "small files are still in use";
    return new Pass(
        walk,
        new WalkCheckpoint(
            Walk.INLINE_RELIEF,
            stored,
            context.cluster().commands()::propose,
            context.clock()::nanos));
  }

  /** Once begun it goes on to three quarters of the limit, so that one walk pays for much. */
  private boolean isNeeded() {
    long limit = limitBytes.getAsLong();
    isRelieving =
        context.cluster().facts(StateFacts::inlineBytes) > (isRelieving ? limit / 4 * 3 : limit);
    return isRelieving;
  }

  @Override
  public void reset() {
    pass = null;
    isResumed = false;
    packs = new PackPlanner();
  }

  @Override
  public boolean wantsInline(FileWalk.File file) {
    return file.role() != FileWalk.Role.REMOVED
        && Math.abs(context.now().seconds() - file.ctime().seconds()) > IDLE_SECONDS;
  }

  @Override
  public void inline(FileWalk.File file, List<InlineSegment> segments) {
    packs.addInline(file, segments);
  }
}
