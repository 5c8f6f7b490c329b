package io.distfs.server.compaction;

import io.distfs.rules.row.ExtentTable;
import io.distfs.rules.row.FileRange;
import io.distfs.rules.row.ReferenceTable;
import io.distfs.server.leader.JobQueue;
import io.distfs.server.leader.JobRetry;
import io.distfs.server.leader.LeaderContext;
import io.distfs.shared.config.ByteSize;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.maintenance.JobProgress;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** The work of one {@code distfs compact}. One thread runs it; any polls it. */
final class CompactJob implements JobQueue.Work {
  private final LeaderContext context;
  private final Repacker repacker;
  private final ExtentTable.Inodes inodes;

  private final long freedBefore;
  private volatile CompactionPass pass;
  private volatile String phase = "scanning extents";
  private volatile long extentsBefore;
  private volatile long extentsAfter;

  /** Why extents were not merged. */
  private String obstacle = "";

  CompactJob(LeaderContext context, Repacker repacker, ExtentTable.Inodes inodes) {
    this.context = context;
    this.repacker = repacker;
    this.inodes = inodes;

    this.freedBefore = repacker.freedBytes();
    this.pass = new CompactionPass(context, repacker, false);
  }

  @Override
  public JobProgress progress() {
    return JobProgress.running(phase, pass.bytesLeft())
        .with("bytesFreed", bytesFreed())
        .with("extentsBefore", extentsBefore)
        .with("extentsAfter", extentsAfter);
  }

  @Override
  public String run() {
    extentsBefore = countExtents();
    extentsAfter = extentsBefore;
    boolean defragmented = compactPatiently();
    extentsAfter = countExtents();
    phase = "waiting for the servers to delete the old blocks";
    context.awaitDeletions();

    pass.requireComplete();
    return "%s freed, %d extents before, %d after%s"
        .formatted(
            ByteSize.about(bytesFreed()),
            extentsBefore,
            extentsAfter,
            defragmented ? "" : "; " + obstacle);
  }

  private boolean compactPatiently() {
    JobRetry retry = new JobRetry(context, Set.of(Errno.ENOSPC, Errno.EIO), text -> phase = text);
    while (true) {
      try {
        return compact();
      } catch (FsException e) {
        if (pass.hasWritten()) {
          retry.progressed();
        }
        retry.pauseOrThrow(e);
        pass = new CompactionPass(context, repacker, false);
      }
    }
  }

  /** Defragmentation comes first where there is space for it: it empties most sparse blocks too. */
  private boolean compact() {
    while (!context.hasReports()) {
      context.pause();
    }
    boolean defragmented = defragment();
    phase = "emptying sparse blocks";
    pass.emptySparse(inodes, SparsePlanner.EAGER_PERCENT);
    if (inodes.equals(ExtentTable.Inodes.ALL)) {
      pass.emptyShared();
    }
    if (!defragmented) {
      context.awaitDeletions();
    }
    return defragmented || defragment();
  }

  private boolean defragment() {
    if (!context.read(ReferenceTable::isComplete)) {
      obstacle = "defragmentation waits for the reference index";
      return false;
    }
    obstacle = "too little space is free to defragment";
    phase = "merging extents";
    FileRange range =
        inodes.equals(ExtentTable.Inodes.ALL)
            ? FileRange.ALL
            : FileRange.of(new InodeId(inodes.from()));
    return pass.defragment(range, FragmentPlanner.EAGER_EXTENTS, _ -> true);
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
}
