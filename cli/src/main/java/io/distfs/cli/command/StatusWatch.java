package io.distfs.cli.command;

import io.distfs.shared.error.FsException;
import io.distfs.shared.health.ClusterSummary;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Polls a cluster, through elections and restarts, until it is safe to stop a server.
 *
 * @param pause waits between two polls
 */
record StatusWatch(Supplier<ClusterSummary> poll, LongSupplier nanoClock, Runnable pause) {
  /** A server that starts after a crash may read its disks for minutes. */
  static final Duration WAIT_MAX = Duration.ofMinutes(10);

  /**
   * How a wait ended.
   *
   * @param summary the one that ended it; a further poll might fall into an election
   * @param isSafe false if the time ran out
   */
  record Outcome(ClusterSummary summary, boolean isSafe) {}

  /** Throws the FsException of the last poll if the time runs out on a failure. */
  Outcome await() {
    Progress progress = new Progress(nanoClock.getAsLong());
    while (true) {
      boolean isLast = progress.age(nanoClock.getAsLong()).compareTo(WAIT_MAX) >= 0;
      try {
        ClusterSummary summary = poll.get();
        boolean isSafe = progress.isComplete(summary.state(), nanoClock.getAsLong());
        if (isSafe || isLast) {
          return new Outcome(summary, isSafe);
        }
      } catch (FsException e) { // the server may just be starting or stopping
        if (isLast) {
          throw e;
        }
      }
      pause.run();
    }
  }
}
