package io.distfs.server.repair;

import io.distfs.server.maintenance.Job;
import io.distfs.shared.maintenance.JobProgress;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A command that hurries repair. It ends only on a scan that began after every responsive server
 * had reported again: a server that died just before the command still looks alive for some
 * seconds. Thread-safe.
 */
final class RepairJob implements Job {
  private static final long NO_TICKET = Long.MAX_VALUE;

  private final Repair repair;
  private final RepairLoop loop;
  private final boolean rebalance;
  private final Function<JobVerdicts, JobProgress> verdict;
  private final long beganNanos;
  private volatile long ticket = NO_TICKET;

  RepairJob(Repair repair, boolean rebalance, Function<JobVerdicts, JobProgress> verdict) {
    this.repair = repair;
    this.loop = repair.loop();
    this.rebalance = rebalance;
    this.verdict = verdict;
    this.beganNanos = repair.parts().nanoClock().getAsLong();
    loop.expedite(rebalance);
  }

  @Override
  public JobProgress progress() {
    if (ticket == NO_TICKET && allHaveReported()) {
      ticket = loop.expedite(rebalance);
    }
    RepairProgress progress = repair.progress();
    Census census = progress == null ? null : progress.census();
    if (progress == null || census == null) {
      return JobProgress.running("counting replicas", 0);
    }
    JobProgress result = verdict.apply(new JobVerdicts(progress, census));
    boolean fresh =
        census.ticket() >= ticket && progress.cluster().hasSameServersAs(census.cluster());
    return fresh || result.state() == JobProgress.State.RUNNING
        ? result
        : result.as(JobProgress.State.RUNNING, "counting replicas");
  }

  private boolean allHaveReported() {
    long millis =
        TimeUnit.NANOSECONDS.toMillis(repair.parts().nanoClock().getAsLong() - beganNanos);
    return repair.parts().board().members().stream()
        .allMatch(member -> !member.alive() || member.ageMillis() < millis);
  }
}
