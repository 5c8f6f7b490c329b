package io.distfs.server.tier;

import io.distfs.rules.plan.FileWalk;
import io.distfs.rules.query.StateFacts;
import io.distfs.server.compaction.PackPlan;
import io.distfs.server.compaction.PackPlanner;
import io.distfs.server.compaction.Packer;
import io.distfs.server.task.Step;
import io.distfs.server.task.Task;
import io.distfs.shared.fs.InlineSegment;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The leader's task that keeps inline data below {@code pack-inline-above}, whatever the settings
 * of the files. At {@link Limits#INLINE_TOTAL_BYTES_MAX} each new small file would take a block of
 * its own. Confined to its lane.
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
  private @Nullable FileWalk walk;
  private boolean isRelieving;
  private long scanNanos;
  private String obstacle = "";

  /** With the source of {@code pack-inline-above}. */
  public InlineRelief(TierContext context, LongSupplier limitBytes) {
    this.context = context;
    this.limitBytes = limitBytes;
  }

  @Override
  public Step step() {
    if (!isNeeded()) {
      reset();
      return Step.IDLE;
    }
    if (walk == null) {
      walk = new FileWalk(InodeId.ROOT, this);
      scanNanos = 0;
      obstacle = "small files are still in use";
    }
    long began = Scheduler.current().nanos();
    boolean hasMore = context.cluster().read(walk::step);
    scanNanos += Scheduler.current().nanos() - began;
    walk = hasMore ? walk : null;
    for (PackPlan plan : hasMore ? packs.takeFull() : packs.takeAll()) {
      List<Packer.Written> _ =
          context.packer().write(plan, (_, cause) -> obstacle = cause.detail());
    }
    return hasMore || !isNeeded()
        ? Step.MORE
        : new Step.Waiting(obstacle, REST_MIN.plusNanos(REST_FACTOR * scanNanos));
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
    walk = null;
    packs = new PackPlanner();
  }

  @Override
  public boolean wantsInline(FileWalk.File file) {
    return file.role() != FileWalk.Role.REMOVED
        && Math.abs(Selection.currentTime().seconds() - file.ctime().seconds()) > IDLE_SECONDS;
  }

  @Override
  public void inline(FileWalk.File file, List<InlineSegment> segments) {
    packs.addInline(file, segments);
  }
}
