package io.distfs.server.tier;

import io.distfs.rules.apply.DataEvent;
import io.distfs.rules.row.FileRange;
import io.distfs.rules.row.ReferenceTable;
import io.distfs.server.leader.DueRanges;
import io.distfs.server.leader.JobQueue;
import io.distfs.server.leader.LeaderContext;
import io.distfs.server.leader.SurveySchedule;
import io.distfs.server.leader.WalkSchedule;
import io.distfs.server.maintenance.Job;
import io.distfs.server.task.Step;
import io.distfs.server.task.Task;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.health.Health;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.message.Command;
import io.distfs.shared.message.Mutation;
import io.distfs.shared.message.Walk;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjLongConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's task that packs and moves cold data. In the background it has two passes, which rest
 * as long as they work: one over what is queued, and between those a walk over all files. A command
 * interrupts both. Thread-safe but for the methods of {@link Task}.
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
  private final WalkSchedule walk;
  private final MigrationQueue queue;
  private final AtomicLong changes = new AtomicLong();
  private volatile @Nullable MigrationTotals working;
  private volatile @Nullable String obstacle;

  private volatile boolean isWalkPending;

  // Confined to the lane.
  private final SurveySchedule schedule = new SurveySchedule(RETRY_MIN, RETRY_MAX);
  private boolean isIndexed;
  private @Nullable Queued queued;
  private @Nullable MigrationPass walking;

  /** Where earlier passes had work, which may have failed. */
  private final DueRanges unconfirmed = new DueRanges();

  private record Queued(
      MigrationPass pass,
      List<FileRange> ranges,
      SurveySchedule.Situation situation,
      long setupNanos) {}

  /** A task that works while this server leads. */
  public Migrator(TierContext context) {
    this.context = context;
    this.jobs = new JobQueue(context.cluster(), "migrations", changes::incrementAndGet);
    this.walk = new WalkSchedule(context.cluster(), Walk.MIGRATION, context.clock());
    this.queue = new MigrationQueue(context.cluster(), walk);
  }

  /**
   * Called for each log entry, on the thread that applies it. An idle cluster's own entries start
   * no pass.
   */
  public void noteApplied(List<Command> applied) {
    for (Command command : applied) {
      if (!(command.mutation() instanceof Mutation.Members
          || command.mutation() instanceof Mutation.ReclaimDone
          || command.mutation() instanceof Mutation.SaveWalk)) {
        walk.noteChange();

        return;
      }
    }
  }

  /** Called on the same thread. */
  public void note(DataEvent event) {
    if (queue.note(event)) {
      changes.incrementAndGet();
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
    List<JobProgress> commands = jobs.progress();
    MigrationTotals totals = working;
    String cause = obstacle;
    if (!commands.isEmpty()) {
      JobProgress job = commands.getFirst();
      return List.of(new Activity(ACTIVITY, job.detail(), job.bytesLeft(), -1, false));
    }
    if (cause != null) {
      return List.of(
          new Activity(Health.CLASS_STALLED, "some cold data waits: " + cause, 0, -1, false));
    }
    if (totals != null) {
      return List.of(new Activity(ACTIVITY, totals.summary(), 0, -1, false));
    }
    return isWalkPending
        ? List.of(
            new Activity(ACTIVITY, "not all files are checked for cold data yet", 0, -1, false))
        : List.of();
  }

  @Override
  public Step step() {
    context.mover().closeAbandonedIds();
    jobs.removeOutdated();
    if (!jobs.isEmpty()) {
      interrupt();
      jobs.runNext();
      return Step.MORE;
    }
    try {
      return Step.of(context.cluster().hasReports() && stepBackground());
    } catch (RuntimeException e) {
      interrupt();
      throw e;
    }
  }

  @Override
  public void reset() {
    interrupt();
    queue.reset();
    walk.reset();
    isWalkPending = false;
    obstacle = null;
  }

  /** Drops the plans of both passes, but not their work. The walk keeps its position. */
  private void interrupt() {
    if (queued != null) {
      queued.ranges.forEach(unconfirmed::add);
    }
    if (walking != null) {
      walking.planner().takePlanned().forEach(unconfirmed::add);
    }
    queued = null;
    walking = null;
    working = null;
    changes.incrementAndGet();
  }

  private boolean stepBackground() {
    if (!isIndexed) {
      if (!context.cluster().read(ReferenceTable::isComplete)) {
        return false;
      }
      isIndexed = true;
      queue.reset(); // without the index, changes of shared blocks emit no events
    }
    if (queued == null && (walking == null || walking.isBetweenPages())) {
      queued = beginQueued();
    }
    Queued current = queued;
    if (current != null) {
      if (advance(current.pass)) {
        return true;
      }
      endQueued(current);
    }
    boolean hasMore = stepWalk();
    isWalkPending = walk.isPending();
    return hasMore;
  }

  private @Nullable Queued beginQueued() {
    LeaderContext cluster = context.cluster();
    var situation =
        new SurveySchedule.Situation(
            cluster.raft().term(), changes.get(), false, cluster.capacity().usable().size());
    long began = context.clock().nanos();
    if (!schedule.isDue(situation, began)) {
      return null;
    }
    unconfirmed.takeAll().forEach(range -> queue.postpone(range, 0));
    List<FileRange> ranges = queue.take(context.now().seconds());
    long now = context.clock().nanos();
    if (ranges == null) {
      obstacle = null;
      schedule.ended(situation, now, now - began, OptionalLong.empty());
      return null;
    }
    return new Queued(newPass(ranges, queue::postpone), ranges, situation, now - began);
  }

  private void endQueued(Queued ended) {
    queued = null;
    boolean hasFailed = end(ended.pass);
    OptionalLong repeat =
        LongStream.concat(
                queue.delaySeconds(context.now().seconds()).stream().map(TimeUnit.SECONDS::toNanos),
                hasFailed || !ended.pass.hasFoundWork()
                    ? LongStream.empty()
                    : LongStream.of(REPEAT_NANOS))
            .min();
    long scanNanos = ended.setupNanos + ended.pass.takeScanNanos();
    if (hasFailed) {
      schedule.failed(ended.situation, context.clock().nanos(), scanNanos, repeat);
    } else {
      obstacle = null;
      schedule.ended(ended.situation, context.clock().nanos(), scanNanos, repeat);
    }
  }

  private boolean stepWalk() {
    if (!queue.hasPolicies()) {
      walk.cancel();
      walking = null;
      working = null;
      return false;
    }
    ByteString position = walk.position();
    if (position == null) {
      return false;
    }
    MigrationPass pass = walking == null ? beginWalk(position) : walking;
    walking = pass;
    if (!advance(pass)) {
      walking = null;
      boolean _ = end(pass);
      walk.complete(pass.takeScanNanos());
      changes.incrementAndGet(); // the next pass over the queue confirms or repeats its work
      return false;
    }
    if (pass.isBetweenPages()) {
      walk.advance(pass.planner().position(), pass.takeScanNanos());
    }
    return true;
  }

  private MigrationPass beginWalk(ByteString position) {
    MigrationPass pass =
        newPass(
            List.of(FileRange.ALL),
            (range, seconds) -> {
              queue.postpone(range, seconds);
              changes.incrementAndGet();
            });
    pass.planner().seek(position);
    return pass;
  }

  private MigrationPass newPass(List<FileRange> ranges, ObjLongConsumer<FileRange> postpone) {
    Selection all = new Selection(InodeId.ROOT, context.now(), null);
    return new MigrationPass(
        context, new MigrationPlanner(all, ranges, postpone), new MigrationTotals());
  }

  private boolean advance(MigrationPass pass) {
    long began = context.clock().nanos();
    if (!pass.step()) {
      return false;
    }
    working = pass.hasFoundWork() ? pass.totals() : null;
    context.cluster().rest(Math.min(REST_NANOS_MAX, context.clock().nanos() - began));
    return true;
  }

  /** Returns whether the pass had to skip data. */
  private boolean end(MigrationPass pass) {
    pass.planner().takePlanned().forEach(unconfirmed::add);
    working = null;
    FsException failure = pass.obstacle();
    if (failure != null) {
      if (obstacle == null) {
        LOG.info("some cold data waits: {}", failure.detail());
      }
      obstacle = failure.detail();
    }
    return failure != null;
  }
}
