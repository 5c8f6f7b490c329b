package io.distfs.server.tier;

import io.distfs.rules.query.StoragePolicies;
import io.distfs.server.compaction.CompactionContext;
import io.distfs.server.compaction.SurveySchedule;
import io.distfs.server.maintenance.Job;
import io.distfs.server.task.Step;
import io.distfs.server.task.Task;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.health.Health;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.runtime.Scheduler;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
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
  static final String ACTIVITY = "migrate";

  private static final Logger LOG = LoggerFactory.getLogger(Migrator.class);
  private static final int COMMANDS_MAX = 16;
  private static final long RETRY_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);
  private static final long RETRY_NANOS_MAX = TimeUnit.MINUTES.toNanos(2);
  private static final long REST_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

  private final TierContext context;
  private final Queue<MigrateJob> commands = new ArrayBlockingQueue<>(COMMANDS_MAX);
  private final AtomicLong changes = new AtomicLong();
  private volatile @Nullable MigrationTotals working;
  private volatile @Nullable String obstacle;

  // Confined to the lane.
  private final SurveySchedule schedule = new SurveySchedule();
  private @Nullable Background background;
  private long retryNanos = RETRY_NANOS_MIN;

  private record Background(
      MigrationPass pass, MigrationTotals totals, SurveySchedule.Situation situation) {}

  /** A task that works while this server leads. */
  public Migrator(TierContext context) {
    this.context = context;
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
    commands.removeIf(MigrateJob::isOutdated);
    MigrateJob job =
        new MigrateJob(context, inode == 0 ? InodeId.ROOT : new InodeId(inode), ignoresAge);
    if (!commands.offer(job)) {
      throw new FsException(
          Errno.EBUSY, COMMANDS_MAX + " migrations are queued already; try again later");
    }
    return job;
  }

  /** The line for {@code distfs status}, if there is work. */
  public List<Activity> activities() {
    MigrateJob job = commands.peek();
    MigrationTotals totals = working;
    String cause = obstacle;
    if (job != null) {
      return List.of(job.activity());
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
    commands.removeIf(MigrateJob::isOutdated);
    MigrateJob job = commands.peek();
    if (job != null) {
      run(job);
      return Step.MORE;
    }
    Background current = background == null ? begin() : background;
    background = null; // a pass that throws starts anew
    return Step.of(current != null && advance(current));
  }

  private void run(MigrateJob job) {
    background = null;
    working = null;
    try {
      job.run();
    } finally {
      commands.remove(job);
      changes.incrementAndGet();
    }
  }

  @Override
  public void reset() {
    background = null;
    working = null;
    obstacle = null;
  }

  private @Nullable Background begin() {
    CompactionContext cluster = context.cluster();
    var situation =
        new SurveySchedule.Situation(
            cluster.raft().term(), changes.get(), false, cluster.capacity().usable().size());
    long began = Scheduler.current().nanos();
    if (!schedule.isDue(situation, began)
        || !cluster.board().isComplete(cluster.state().clusterMap())) {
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
    retryNanos = failure == null ? RETRY_NANOS_MIN : Math.min(RETRY_NANOS_MAX, 2 * retryNanos);
    long now = Selection.currentTime().seconds();
    OptionalLong repeat =
        LongStream.concat(
                ended.pass.nextColdSeconds().stream()
                    .map(cold -> TimeUnit.SECONDS.toNanos(cold - now)),
                ended.pass.isClean() ? LongStream.empty() : LongStream.of(retryNanos))
            .min();
    schedule.ended(ended.situation, Scheduler.current().nanos(), ended.pass.scanNanos(), repeat);
  }
}
