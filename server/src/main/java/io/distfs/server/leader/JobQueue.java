package io.distfs.server.leader;

import io.distfs.server.maintenance.Job;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.maintenance.JobProgress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;

/**
 * The jobs of one maintenance command, which a task runs one at a time in the order of arrival.
 * Thread-safe, but only one thread may run them.
 */
public final class JobQueue {
  private static final int JOBS_MAX = 16;

  private final LeaderContext context;
  private final String pluralName;
  private final Runnable afterJob;
  private final Queue<Entry> entries = new ArrayBlockingQueue<>(JOBS_MAX);

  /** What a job supplies. */
  public interface Work {
    /** Does all the work, and returns the summary for the user. An FsException fails the job. */
    String run();

    /** The progress so far; its last counts become part of the result. Called on any thread. */
    JobProgress progress();
  }

  private record Entry(long term, Work work, LeaderJob job) {}

  /**
   * An empty queue.
   *
   * @param pluralName what messages call these jobs
   * @param afterJob runs when a job has ended, in whichever way
   */
  public JobQueue(LeaderContext context, String pluralName, Runnable afterJob) {
    this.context = context;
    this.pluralName = pluralName;
    this.afterJob = afterJob;
  }

  /**
   * Queues a job; EBUSY if the queue is full. A poll gets EAGAIN once this server stops leading.
   */
  public Job add(Work work) {
    LeaderJob job =
        new LeaderJob(
            () -> result(work, JobProgress.State.DONE, work.run()),
            work::progress,
            reason -> result(work, JobProgress.State.FAILED, reason));
    if (!entries.offer(new Entry(context.raft().term(), work, job))) {
      throw new FsException(
          Errno.EBUSY, JOBS_MAX + " " + pluralName + " are queued already; try again later");
    }
    return () -> {
      context.requireActive();
      return job.progress();
    };
  }

  /** Whether no job is running or queued. */
  public boolean isEmpty() {
    return entries.isEmpty();
  }

  /** The progress of the running job and of the queued ones, oldest first. */
  public List<JobProgress> progress() {
    return entries.stream().map(entry -> entry.work().progress()).toList();
  }

  /** Removes the jobs of earlier terms: a command starts a new job in each term. */
  public void removeOutdated() {
    entries.removeIf(entry -> entry.term() != context.raft().term());
  }

  /** Runs the oldest job, if any, to its end. An unexpected exception fails it, and propagates. */
  public void runNext() {
    Entry next = entries.peek();
    if (next == null) {
      return;
    }
    try {
      next.job().run();
    } finally {
      entries.remove(next);
      afterJob.run();
    }
  }

  private static JobProgress result(Work work, JobProgress.State state, String detail) {
    return new JobProgress(state, detail, 0, work.progress().counts(), List.of());
  }
}
