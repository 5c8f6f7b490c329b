package io.distfs.cli.command;

import io.distfs.cli.view.ActivityView;
import io.distfs.shared.config.TimeSpan;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.TimeToGo;
import io.distfs.shared.runtime.RetryPolicy;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Polls a maintenance job through elections and restarts of servers.
 *
 * @param hasAdminSocket whether a first request that failed can succeed later
 * @param pause waits between two polls
 * @param report takes a line of progress
 */
record JobWatch(
    Supplier<JobProgress> poll,
    BooleanSupplier hasAdminSocket,
    LongSupplier nanoClock,
    Runnable pause,
    Consumer<String> report) {
  /** Long enough for an election. */
  private static final Duration START_MAX = Duration.ofSeconds(30);

  private static final Duration REPORT_PERIOD_MIN = Duration.ofSeconds(2);
  private static final Duration REPORT_PERIOD_MAX = Duration.ofSeconds(30);

  /** Starts the job and returns its first progress. */
  JobProgress start() {
    return new RetryPolicy(RetryPolicy.FAILOVER, Duration.ZERO, START_MAX)
        .call(poll, (failure, _) -> mayPass(failure, false), nanoClock, _ -> pause.run());
  }

  /** Starts the job and returns its result, which is a failure once the timeout has passed. */
  JobProgress await(@Nullable Duration timeout) {
    long began = nanoClock.getAsLong();
    Duration nextReport = REPORT_PERIOD_MIN;
    TimeToGo estimate = new TimeToGo();
    JobProgress progress = JobProgress.running("starting", 0);
    for (boolean reached = false; ; reached = true) {
      progress = next(progress, reached);
      Duration elapsed = since(began);
      if (progress.state() != JobProgress.State.RUNNING) {
        return progress;
      }
      if (timeout != null && elapsed.compareTo(timeout) >= 0) {
        return progress.as(
            JobProgress.State.FAILED,
            "timed out after " + TimeSpan.text(timeout) + ": " + progress.detail());
      }
      long seconds = estimate.seconds(progress.bytesLeft(), nanoClock.getAsLong());
      if (elapsed.compareTo(nextReport) >= 0) {
        report.accept(ActivityView.line(progress.detail(), progress.bytesLeft(), seconds));
        nextReport =
            elapsed.plusMillis(
                Math.clamp(
                    elapsed.toMillis() / 4,
                    REPORT_PERIOD_MIN.toMillis(),
                    REPORT_PERIOD_MAX.toMillis()));
      }
      pause.run();
    }
  }

  private JobProgress next(JobProgress last, boolean reached) {
    try {
      return poll.get();
    } catch (FsException e) {
      if (!mayPass(e, reached)) {
        throw e;
      }
      return last.as(JobProgress.State.RUNNING, "waiting for the leader: " + e.detail());
    }
  }

  private boolean mayPass(FsException failure, boolean reached) {
    return LeaderRetry.isTransient(failure)
        && (reached || failure.errno() == Errno.EAGAIN || hasAdminSocket.getAsBoolean());
  }

  private Duration since(long nanos) {
    return Duration.ofNanos(nanoClock.getAsLong() - nanos);
  }
}
