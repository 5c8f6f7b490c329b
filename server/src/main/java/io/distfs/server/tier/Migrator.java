package io.distfs.server.tier;

import io.distfs.rules.query.StoragePolicies;
import io.distfs.server.leader.JobQueue;
import io.distfs.server.leader.LeaderContext;
import io.distfs.server.leader.SurveySchedule;
import io.distfs.server.maintenance.Job;
import io.distfs.server.task.Step;
import io.distfs.server.task.Task;
import io.distfs.shared.error.FsException;
import io.distfs.shared.health.Health;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's task that packs and moves cold data. A command replaces the pass in the background,
 * which rests as long as it works. Thread-safe but for the methods of {@link Task}.
 */
public final class Migrator implements Task {
  private static final Logger LOG = LoggerFactory.getLogger(Migrator.class);
  private static final String ACTIVITY = "migrate";

  /** A pass that found work is followed by another, until one finds none. */
  private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final Duration RETRY_MIN = Duration.ofSeconds(10);
  private static final Duration RETRY_MAX = Duration.ofMinutes(2);
  private static final long REST_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

  private final TierContext context;
  private final JobQueue jobs;
  private final AtomicLong changes = new AtomicLong();
  private volatile @Nullable MigrationTotals working;
  private volatile @Nullable String obstacle;

  // Confined to the lane.
  private final SurveySchedule schedule = new SurveySchedule(RETRY_MIN, RETRY_MAX);
  private @Nullable Background background;

  private record Background(
      MigrationPass pass, MigrationTotals totals, SurveySchedule.Situation situation) {}

  /** A task that works while this server leads. */
  public Migrator(TierContext context) {
    this.context = context;
    this.jobs = new JobQueue(context.cluster(), "migrations", changes::incrementAndGet);
  }

  /**
   * Called for each log entry, on the thread that applies it. An idle cluster's own entries start
   * no pass.
   */
  public void noteApplied(List<Command> applied) {
    for (Command command : applied) {
      if (!(command.mutation() instanceof Mutation.Members
          || command.mutation() instanceof Mutation.ReclaimDone)) {
        changes.incrementAndGet();
        return;
      }
    }
  }

  /** Queues a command for a file or tree, or for all files if the inode is 0. */
  public Job start(long inode, boolean ignoresAge) {
    jobs.removeOutdated();
    return jobs.add(
        new MigrateJob(context, inode == 0 ? InodeId.ROOT : new InodeId(inode), ignoresAge));
  }

  /** The line for {@code distfs status}, if there is work. */
  public List<Activity> activities() {
    List<JobProgress> queued = jobs.progress();
    MigrationTotals totals = working;
    String cause = obstacle;
    if (!queued.isEmpty()) {
      JobProgress job = queued.getFirst();
      return List.of(new Activity(ACTIVITY, job.detail(), job.bytesLeft(), -1, false));
    }
    if (cause != null) {
      return List.of(
          new Activity(Health.CLASS_STALLED, "some cold data waits: " + cause, 0, -1, false));
    }
    return totals == null
        ? List.of()
        : List.of(new Activity(ACTIVITY, totals.summary(), 0, -1, false));
  }

  @Override
  public Step step() {
    context.mover().closeAbandonedIds();
    jobs.removeOutdated();
    if (!jobs.isEmpty()) {
      background = null;
      working = null;
      jobs.runNext();
      return Step.MORE;
    }
    Background current = background == null ? begin() : background;
    background = null; // a pass that throws starts anew
    return Step.of(current != null && advance(current));
  }

  @Override
  public void reset() {
    background = null;
    working = null;
    obstacle = null;
  }

  private @Nullable Background begin() {
    LeaderContext cluster = context.cluster();
    var situation =
        new SurveySchedule.Situation(
            cluster.raft().term(), changes.get(), false, cluster.capacity().usable().size());
    long began = Scheduler.current().nanos();
    if (!schedule.isDue(situation, began) || !cluster.hasReports()) {
      return null;
    }
    if (!cluster.read(StoragePolicies::exist)) {
      obstacle = null;
      long now = Scheduler.current().nanos();
      schedule.ended(situation, now, now - began, OptionalLong.empty());
      return null;
    }
    MigrationTotals totals = new MigrationTotals();
    Selection all = new Selection(InodeId.ROOT, Selection.currentTime(), null);
    return new Background(new MigrationPass(context, all, totals), totals, situation);
  }

  private boolean advance(Background current) {
    long began = Scheduler.current().nanos();
    if (!current.pass.step()) {
      end(current);
      return false;
    }
    background = current;
    working = current.pass.hasFoundWork() ? current.totals : null;
    context.cluster().rest(Math.min(REST_NANOS_MAX, Scheduler.current().nanos() - began));
    return true;
  }

  private void end(Background ended) {
    FsException failure = ended.pass.obstacle();
    if (failure != null && obstacle == null) {
      LOG.info("some cold data waits: {}", failure.detail());
    }
    working = null;
    obstacle = failure == null ? null : failure.detail();
    long nowSeconds = Selection.currentTime().seconds();
    boolean repeats = failure == null && !ended.pass.isClean();
    OptionalLong repeat =
        LongStream.concat(
                ended.pass.nextColdSeconds().stream()
                    .map(cold -> TimeUnit.SECONDS.toNanos(cold - nowSeconds)),
                repeats ? LongStream.of(REPEAT_NANOS) : LongStream.empty())
            .min();
    long now = Scheduler.current().nanos();
    if (failure == null) {
      schedule.ended(ended.situation, now, ended.pass.scanNanos(), repeat);
    } else {
      schedule.failed(ended.situation, now, ended.pass.scanNanos(), repeat);
    }
  }
}
