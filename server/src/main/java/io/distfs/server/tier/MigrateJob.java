package io.distfs.server.tier;

import io.distfs.rules.plan.TreeFiles;
import io.distfs.rules.row.FileRange;
import io.distfs.rules.row.Limits;
import io.distfs.rules.row.MetaReader;
import io.distfs.rules.row.ReferenceTable;
import io.distfs.server.leader.DueRanges;
import io.distfs.server.leader.JobQueue;
import io.distfs.server.leader.JobRetry;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.message.AwaitedMount;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * The work of one {@code distfs migrate}: passes, until one finds nothing to do. One thread runs
 * it; any polls it.
 */
final class MigrateJob implements JobQueue.Work {
  private final TierContext context;
  private final InodeId top;
  private final boolean ignoresAge;
  private final MigrationTotals totals = new MigrationTotals();
  private volatile String phase = "queued";

  MigrateJob(TierContext context, InodeId top, boolean ignoresAge) {
    this.context = context;
    this.top = top;
    this.ignoresAge = ignoresAge;
  }

  @Override
  public JobProgress progress() {
    return totals.addTo(JobProgress.running(phase + "; " + totals.summary(), totals.bytesLeft()));
  }

  @Override
  public String run() {
    phase = "waiting for the reference index; see 'distfs status'";
    while (!context.cluster().read(ReferenceTable::isComplete)) {
      context.cluster().pause();
    }
    phase = "scanning files";
    List<AwaitedMount> _ = context.cluster().await(context.cluster().commands().flushMounts());
    Selection selection = measure();
    boolean _ = migrate(selection);
    do {
      phase = "waiting for the servers to delete the old blocks";
      context.cluster().awaitDeletions();
    } while (migrate(selection)); // compaction may have rewritten cold data meanwhile

    context.mover().recordUploads();
    return totals.sentence();
  }

  /**
   * Counts the work. Files that change later are not included, or a writer could keep the job going
   * for ever.
   */
  private Selection measure() {
    Timestamp now = context.now();
    // A mount's clock, which gives the ctime of what it writes behind, may be ahead.
    Timestamp latest = new Timestamp(now.seconds() + Limits.CLOCK_SECONDS_OFF_MAX, now.nanos());
    Selection selection = new Selection(top, now, ignoresAge ? latest : null);
    MigrationPlanner planner = planner(selection);
    MigrationPlanner.Page page;
    do {
      context.cluster().requireActive();
      page = context.cluster().read(planner::next);
      totals.expect(page.bytes());
    } while (!page.isLast());
    return selection;
  }

  private MigrationPlanner planner(Selection selection) {
    return new MigrationPlanner(selection, context.cluster().read(this::ranges), (_, _) -> {});
  }

  private List<FileRange> ranges(MetaReader reader) {
    DueRanges files = new DueRanges();
    return new TreeFiles(reader, files::add, context.cluster()::requireActive).list(top)
        ? files.takeAll()
        : List.of(FileRange.ALL);
  }

  /** Returns whether it has done anything. */
  private boolean migrate(Selection selection) {
    long atStart = totals.achieved();
    phase = "migrating";
    JobRetry retry = new JobRetry(context.cluster(), Set.of(Errno.EIO), text -> phase = text);
    while (true) {
      long before = totals.achieved();
      MigrationPass pass = new MigrationPass(context, planner(selection), totals);
      while (pass.step()) {}
      if (!pass.hasFoundWork()) {
        return before > atStart;
      }
      if (totals.achieved() > before) {
        retry.progressed();
      } else {
        retry.pauseOrThrow(
            Objects.requireNonNullElse(
                pass.obstacle(),
                new FsException(Errno.EBUSY, "the files keep changing; try again later")));
      }
    }
  }
}
