package io.distfs.server.compaction;

import io.distfs.rules.row.ExtentTable;
import io.distfs.server.maintenance.Job;
import io.distfs.shared.config.ByteSize;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.runtime.Scheduler;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The work of one {@code distfs compact}. One thread runs it; any polls it. */
final class CompactJob implements Job {
  /** A new leader hears from all servers, and a restarted server returns, within this time. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final CompactionContext context;
  private final Repacker repacker;
  private final ExtentTable.Inodes inodes;
  private final long freedBefore;
  private volatile CompactionPass pass;
  private volatile String phase = "scanning extents";
  private volatile long extentsBefore;
  private volatile long extentsAfter;
  private volatile @Nullable JobProgress result;

  CompactJob(CompactionContext context, Repacker repacker, ExtentTable.Inodes inodes) {
    this.context = context;
    this.repacker = repacker;
    this.inodes = inodes;
    this.freedBefore = repacker.freedBytes();
    this.pass = new CompactionPass(context, repacker, false);
  }

  @Override
  public JobProgress progress() {
    context.requireActive();
    JobProgress ended = result;
    return ended != null ? ended : counted(JobProgress.running(phase, bytesLeft()));
  }

  long bytesLeft() {
    return pass.bytesLeft();
  }

  /** Runs to the end. A job for all files tells the listener how many bytes stay reclaimable. */
  void run(LongConsumer reclaimable) {
    JobProgress end = JobProgress.failed("internal error; see the log of the leader");
    try {
      extentsBefore = countExtents();
      extentsAfter = extentsBefore;
      boolean defragmented = compactPatiently();
      extentsAfter = countExtents();
      phase = "waiting for the servers to delete the old blocks";
      context.awaitDeletions();
      if (inodes.equals(ExtentTable.Inodes.ALL)) {
        reclaimable.accept(pass.reclaimableBytes());
      }
      pass.requireComplete();
      end =
          JobProgress.done(
              "%s freed, %d extents before, %d after%s"
                  .formatted(
                      ByteSize.about(bytesFreed()),
                      extentsBefore,
                      extentsAfter,
                      defragmented ? "" : "; too little space is free to defragment"));
    } catch (FsException e) {
      end = JobProgress.failed(e.detail());
    } finally {
      result = counted(end);
    }
  }

  private boolean compactPatiently() {
    long since = Scheduler.current().nanos();
    while (true) {
      try {
        return compact();
      } catch (FsException e) {
        since = pass.hasWritten() ? Scheduler.current().nanos() : since;
        if (e.errno() == Errno.ENOSPC
            || e.errno() == Errno.EIO
            || Scheduler.current().nanos() - since > PATIENCE_NANOS) {
          throw e;
        }
        phase = "retrying: " + e.detail();
        context.rest(RETRY_NANOS);
        pass = new CompactionPass(context, repacker, false);
      }
    }
  }

  /** Defragmentation comes first where there is space for it: it empties most sparse blocks too. */
  private boolean compact() {
    while (!context.board().isComplete(context.state().clusterMap())) {
      context.pause();
    }
    boolean defragmented = defragment();
    phase = "emptying sparse blocks";
    pass.emptySparse(inodes, SparsePlanner.EAGER_PERCENT);
    if (!defragmented) {
      context.awaitDeletions();
    }
    return defragmented || defragment();
  }

  private boolean defragment() {
    phase = "merging extents";
    return pass.defragment(inodes, FragmentPlanner.EAGER_EXTENTS, _ -> true);
  }

  private long countExtents() {
    return context.extents(
        table -> {
          AtomicLong count = new AtomicLong();
          table.forEach(inodes, (_, _) -> count.incrementAndGet());
          return count.get();
        });
  }

  private long bytesFreed() {
    return Math.max(0, repacker.freedBytes() - freedBefore);
  }

  private JobProgress counted(JobProgress progress) {
    return progress
        .with("bytesFreed", bytesFreed())
        .with("extentsBefore", extentsBefore)
        .with("extentsAfter", extentsAfter);
  }
}
