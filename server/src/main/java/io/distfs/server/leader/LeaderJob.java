package io.distfs.server.leader;

import io.distfs.server.maintenance.Job;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.maintenance.JobProgress;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A job that one thread runs to its end, from a pool or a {@link JobQueue}, and that keeps its
 * result for later polls. Thread-safe.
 */
public final class LeaderJob implements Job {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderJob.class);

  private final Supplier<JobProgress> work;
  private final Supplier<JobProgress> running;
  private final Function<String, JobProgress> failed;
  private volatile @Nullable JobProgress result;

  LeaderJob(
      Supplier<JobProgress> work,
      Supplier<JobProgress> running,
      Function<String, JobProgress> failed) {
    this.work = work;
    this.running = running;
    this.failed = failed;
  }

  /**
   * Starts the work; EBUSY if the pool has no thread. Its FsException fails the job.
   *
   * @param running the progress until it ends
   */
  public static Job start(
      Executor threads, Supplier<JobProgress> work, Supplier<JobProgress> running) {
    LeaderJob job =
        new LeaderJob(work, running, reason -> running.get().as(JobProgress.State.FAILED, reason));
    try {
      threads.execute(job::runAndLog);
    } catch (RejectedExecutionException e) {
      throw new FsException(Errno.EBUSY, "too many commands are running; try again later", e);
    }
    return job;
  }

  @Override
  public JobProgress progress() {
    JobProgress ended = result;
    return ended == null ? running.get() : ended;
  }

  void run() {
    try {
      result = work.get();
    } catch (FsException e) {
      result = failed.apply(e.detail());
    } catch (RuntimeException | Error e) {
      result = failed.apply("internal error; see the log of the leader");
      throw e;
    }
  }

  private void runAndLog() {
    try {
      run();
    } catch (RuntimeException e) {
      LOG.error("a command failed unexpectedly", e);
    }
  }
}
