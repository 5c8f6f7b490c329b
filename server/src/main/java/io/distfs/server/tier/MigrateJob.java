package io.distfs.server.tier;

import io.distfs.rules.row.Limits;
import io.distfs.server.maintenance.Job;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.message.AwaitedMount;
import io.distfs.shared.runtime.Scheduler;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The work of one {@code distfs migrate}: passes, until one finds nothing to do. One thread runs
 * it; any polls it.
 */
final class MigrateJob implements Job {
  /** Without any success. A restarted server returns within this time. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final TierContext context;
  private final InodeId top;
  private final boolean ignoresAge;
  private final long term;
  private final MigrationTotals totals = new MigrationTotals();
  private volatile String phase = "queued";
  private volatile @Nullable JobProgress result;

  MigrateJob(TierContext context, InodeId top, boolean ignoresAge) {
    this.context = context;
    this.top = top;
    this.ignoresAge = ignoresAge;
    this.term = context.cluster().raft().term();
  }

  @Override
  public JobProgress progress() {
    context.cluster().requireActive();
    JobProgress ended = result;
    return totals.addTo(ended != null ? ended : JobProgress.running(detail(), totals.bytesLeft()));
  }

  Activity activity() {
    return new Activity(Migrator.ACTIVITY, detail(), totals.bytesLeft(), -1, false);
  }

  /** Its command starts a new job in each term. */
  boolean isOutdated() {
    return term != context.cluster().raft().term();
  }

  private String detail() {
    return phase + "; " + totals.summary();
  }

  void run() {
    JobProgress end = JobProgress.failed("internal error; see the log of the leader");
    try {
      phase = "scanning files";
      List<AwaitedMount> _ = context.cluster().await(context.cluster().commands().flushMounts());
      Selection selection = measure();
      boolean _ = migrate(selection);
      do {
        phase = "waiting for the servers to delete the old blocks";
        context.cluster().awaitDeletions();
      } while (migrate(selection)); // compaction may have rewritten cold data meanwhile

      context.mover().recordUploads();
      end = JobProgress.done(totals.sentence());
    } catch (FsException e) {
      end = JobProgress.failed(e.detail());
    } finally {
      result = end;
    }
  }

  /**
   * Counts the work. Files that change later are not included, or a writer could keep the job going
   * for ever.
   */
  private Selection measure() {
    Timestamp now = Selection.currentTime();
    // A mount's clock, which gives the ctime of what it writes behind, may be ahead.
    Timestamp latest = new Timestamp(now.seconds() + Limits.CLOCK_SECONDS_OFF_MAX, now.nanos());
    Selection selection = new Selection(top, now, ignoresAge ? latest : null);
    MigrationPlanner planner = new MigrationPlanner(selection);
    MigrationPlanner.Page page;
    do {
      context.cluster().requireActive();
      page = context.cluster().read(planner::next);
      totals.expect(page.bytes());
    } while (!page.isLast());
    return selection;
  }

  /** Returns whether it has done anything. */
  private boolean migrate(Selection selection) {
    long atStart = totals.achieved();
    phase = "migrating";
    long succeededNanos = Scheduler.current().nanos();
    while (true) {
      long before = totals.achieved();
      MigrationPass pass = new MigrationPass(context, selection, totals);
      while (pass.step()) {}
      if (pass.isClean()) {
        return before > atStart;
      }
      if (totals.achieved() > before) {
        succeededNanos = Scheduler.current().nanos();
        continue;
      }
      FsException cause =
          Objects.requireNonNullElse(
              pass.obstacle(),
              new FsException(Errno.EBUSY, "the files keep changing; try again later"));
      if (cause.errno() == Errno.EIO
          || Scheduler.current().nanos() - succeededNanos > PATIENCE_NANOS) {
        throw cause;
      }
      phase = "retrying: " + cause.detail();
      context.cluster().rest(RETRY_NANOS);
    }
  }
}
