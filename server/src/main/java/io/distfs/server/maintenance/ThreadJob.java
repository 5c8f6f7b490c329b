package io.distfs.server.maintenance;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.maintenance.JobProgress;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A job that has a thread of its own until it ends. Thread-safe. */
public final class ThreadJob implements Job {
  private static final Logger LOG = LoggerFactory.getLogger(ThreadJob.class);

  private final Supplier<JobProgress> running;
  private volatile @Nullable JobProgress result;

  private ThreadJob(Supplier<JobProgress> running) {
    this.running = running;
  }

  /**
   * Starts the work; EBUSY if the pool has no thread. Its FsException fails the job.
   *
   * @param running the progress until it ends
   */
  public static Job start(
      Executor threads, Supplier<JobProgress> work, Supplier<JobProgress> running) {
    ThreadJob job = new ThreadJob(running);
    try {
      threads.execute(() -> job.run(work));
    } catch (RejectedExecutionException e) {
      throw new FsException(Errno.EBUSY, "too many commands are running; try again later", e);
    }
    return job;
  }

  private void run(Supplier<JobProgress> work) {
    JobProgress end = JobProgress.failed("internal error; see the log of the leader");
    try {
      end = work.get();
    } catch (FsException e) {
      end = running.get().as(JobProgress.State.FAILED, e.detail());
    } catch (RuntimeException e) {
      LOG.error("a command failed unexpectedly", e);
    } finally {
      result = end;
    }
  }

  @Override
  public JobProgress progress() {
    JobProgress ended = result;
    return ended == null ? running.get() : ended;
  }
}
