package io.distfs.server.compaction;

import io.distfs.rules.apply.DataEvent;
import io.distfs.rules.row.ExtentTable;
import io.distfs.rules.row.ReferenceTable;
import io.distfs.rules.row.SparseTotals;
import io.distfs.server.leader.Capacity;
import io.distfs.server.leader.JobQueue;
import io.distfs.server.leader.LeaderContext;
import io.distfs.server.leader.SurveySchedule;
import io.distfs.server.maintenance.Job;
import io.distfs.server.metadata.MetadataState;
import io.distfs.server.task.Blocked;
import io.distfs.server.task.Failures;
import io.distfs.server.task.RetrySet;
import io.distfs.server.task.Step;
import io.distfs.server.task.Task;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.maintenance.BlockBuild;
import io.distfs.shared.maintenance.JobProgress;
import io.distfs.shared.maintenance.TimeToGo;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what the leader compacts, and when. Three tasks, each for a thread of its own, so that a
 * survey of hours holds up neither a busy file nor a command. As a {@link Task} it is the survey.
 * Thread-safe otherwise.
 */
public final class Compactor implements Task {
  private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);

  /** Files whose overwrites are counted; the survey finds the others. */
  private static final int BUSY_FILES_MAX = 4096;

  /** A file is scanned when its dead bytes reach this part of its data. */
  private static final int DEAD_PART = 4;

  private static final int DEAD_PART_LOW = 128;
  private static final long DEAD_BYTES_MIN = 1 << 20;

  private static final Duration RETRY_MIN = Duration.ofSeconds(5);
  private static final Duration RETRY_MAX = Duration.ofMinutes(30);

  private final LeaderContext context;
  private final Repacker repacker;
  private final Scheduler clock;
  private final Defragmenter defragmenter;
  private final ConcurrentMap<InodeId, Long> deadBytes = new ConcurrentHashMap<>();
  private final AtomicLong changes = new AtomicLong();
  private final AtomicBoolean hasRefusal = new AtomicBoolean();
  private final JobQueue jobs;
  private final Set<CompactionPass> running = ConcurrentHashMap.newKeySet();

  private volatile @Nullable String obstacle;
  private volatile long secondsLeft = -1;
  private volatile BooleanSupplier isIndexerPaused = () -> false;

  // Each confined to the thread of the task that uses it.
  private final TimeToGo timeToGo = new TimeToGo();
  private final SurveySchedule schedule = new SurveySchedule(RETRY_MIN, RETRY_MAX);
  private final RetrySet<InodeId> stuck = new RetrySet<>("inode", Scheduler.current()::nanos);
  private long changesSeen;
  private Optional<SparseTotals> queueSeen = Optional.empty();

  /**
   * A compactor that works while this server leads.
   *
   * @param builders sends a build order to a server and yields the checksum; bounded in time
   */
  public Compactor(
      LeaderContext context,
      BiFunction<ServerId, BlockBuild, CompletableFuture<BlockBuild.Built>> builders) {
    this(context, builders, Scheduler.current());
  }

  /** With the clock that decides when work is due. */
  public Compactor(
      LeaderContext context,
      BiFunction<ServerId, BlockBuild, CompletableFuture<BlockBuild.Built>> builders,
      Scheduler clock) {
    this.clock = clock;
    this.defragmenter = new Defragmenter(context, clock, changes::incrementAndGet);
    this.context = context;
    this.repacker = new Repacker(context, builders);
    this.jobs = new JobQueue(context, "compactions", changes::incrementAndGet);
  }

  /** Takes a hint from the thread that applies the log; see {@link MetadataState#onChurn}. */
  public void noteChurn(InodeId inode, long bytes) {
    if (bytes > 0) {
      if (deadBytes.size() >= BUSY_FILES_MAX) {
        deadBytes.clear(); // the busy ones are back at once
      }
      deadBytes.merge(inode, bytes, Long::sum);
    }
    changes.incrementAndGet();
  }

  /** As {@link #noteChurn}. */
  public void note(DataEvent event) {
    defragmenter.note(event);
  }

  /** Sets which classes cannot be read now. Their blocks would hold up all others. */
  public void skipClasses(Predicate<StorageClass> isDown) {
    repacker.skipClasses(isDown);
  }

  /** Sets when the {@link ReferenceIndexer} is paused, so that the survey must not wait for it. */
  public void surveyWhile(BooleanSupplier isPaused) {
    isIndexerPaused = isPaused;
  }

  /** Shares the block IDs of compaction. */
  public Packer packer() {
    return new Packer(context, repacker, false);
  }

  /**
   * A write finds no space. Returns whether compaction has freed some that writers do not see yet.
   */
  public boolean makeRoom() {
    hasRefusal.set(true);
    return repacker.isFreeing();
  }

  /**
   * What {@code distfs compact} would free at least; -1 until the {@link ReferenceTable} is
   * complete.
   */
  public long reclaimableBytes() {
    return queueTotals().map(SparseTotals::gainBytes).orElse(-1L);
  }

  /** Empty until the queue of sparse blocks is valid. */
  private Optional<SparseTotals> queueTotals() {
    return context.read(
        reader ->
            ReferenceTable.isComplete(reader)
                ? Optional.of(SparseTotals.read(reader))
                : Optional.empty());
  }

  /** Queues a command for one inode, or for all files if that is 0. */
  public Job start(long inode) {
    return jobs.add(
        new CompactJob(
            context,
            repacker,
            inode == 0 ? ExtentTable.Inodes.ALL : ExtentTable.Inodes.of(new InodeId(inode))));
  }

  /** The line for {@code distfs status}, if there is work. */
  public List<Activity> activities() {
    long left = bytesLeft();
    if (left > 0 || !jobs.isEmpty()) {
      return List.of(
          new Activity(
              "compact", "rewriting sparse and fragmented blocks", left, secondsLeft, false));
    }
    String reason = obstacle;
    return reason == null
        ? List.of()
        : List.of(new Activity("compact", "paused: " + reason, 0, -1, false));
  }

  /** Samples the progress for the time to go; about once a second, on one thread. */
  public void sample() {
    secondsLeft = timeToGo.seconds(bytesLeft(), Scheduler.current().nanos());
  }

  private long bytesLeft() {
    return running.stream().mapToLong(CompactionPass::bytesLeft).sum()
        + jobs.progress().stream().mapToLong(JobProgress::bytesLeft).sum();
  }

  /** Task: runs the queued commands. */
  public void runCommands() {
    while (!jobs.isEmpty()) {
      jobs.runNext();
    }
  }

  /** Task: empties the sparse blocks of files that are being overwritten. */
  public void compactBusyFiles() {
    if (hasRefusal.getAndSet(false)) {
      compactAsLastResort();
    }
    long now = changes.get();
    if (now == changesSeen) {
      return;
    }
    changesSeen = now;
    for (Map.Entry<InodeId, Long> file : deadBytes.entrySet()) {
      InodeId inode = file.getKey();
      if (file.getValue() < DEAD_BYTES_MIN) {
        continue;
      }
      boolean low = context.capacity().isLow();
      long data = attributes(inode).map(known -> known.content().allocatedBytes()).orElse(0L);
      if (file.getValue() >= data / (low ? DEAD_PART_LOW : DEAD_PART)) {
        deadBytes.put(inode, 0L); // it stays a candidate for the last resort

        run(
            new CompactionPass(context, repacker, false),
            pass -> pass.emptySparse(ExtentTable.Inodes.of(inode), percent(low)));
      }
    }
  }

  /** Random overwrites can spread all dead bytes so evenly that no block counts as sparse. */
  private void compactAsLastResort() {
    for (InodeId inode : deadBytes.keySet()) {
      if (!context.capacity().isLow() || repacker.isFreeing()) {
        return;
      }
      deadBytes.remove(inode);
      run(
          new CompactionPass(context, repacker, false),
          pass ->
              pass.emptySparse(ExtentTable.Inodes.of(inode), SparsePlanner.LAST_RESORT_PERCENT));
    }
  }

  /** Task: rewrites sparse blocks and idle, fragmented files when that is due. */
  @Override
  public Step step() {
    repacker.closeAbandonedIds();
    if (!context.hasReports()) {
      return Step.IDLE;
    }
    Optional<SparseTotals> queue = queueTotals();
    if (!queue.equals(queueSeen)) {
      queueSeen = queue;
      changes.incrementAndGet();
    }
    boolean isWalking = queue.isPresent() && defragmenter.stepWalk();
    // Without the queue a survey scans all extents, and holds up the indexer, which shares the
    // lane.
    // That pays only if space is short: the indexer may need what the scan frees.
    if (queue.isPresent() || context.capacity().isLow() || isIndexerPaused.getAsBoolean()) {
      survey();
    }
    return Step.of(isWalking);
  }

  @Override
  public @Nullable Blocked blocked() {
    return stuck.oldest();
  }

  @Override
  public void reset() {
    defragmenter.reset();
    stuck.clear();
    obstacle = null;
  }

  private void survey() {
    Capacity capacity = context.capacity();
    var situation =
        new SurveySchedule.Situation(
            context.raft().term(), changes.get(), capacity.isLow(), capacity.usable().size());
    if (!schedule.isDue(situation, clock.nanos())) {
      return;
    }
    CompactionPass pass = new CompactionPass(context, repacker, true);
    pass.onFailure(this::noteFailure);
    boolean complete = false;
    try {
      complete = run(pass, _ -> surveyAll(pass, situation));
    } finally {
      long now = clock.nanos();
      if (complete) {
        obstacle = null;
        OptionalLong repeat = situation.low() ? OptionalLong.empty() : defragmenter.delayNanos();
        schedule.ended(situation, now, pass.scanNanos(), repeat);
      } else {
        schedule.failed(situation, now, pass.scanNanos(), OptionalLong.empty());
      }
      stuck.endPass();
    }
  }

  /** A block on servers that are down is unreadable too, but that is no fault of the file. */
  private void noteFailure(InodeId inode, FsException failure) {
    List<ServerId> servers =
        context.state().clusterMap().servers().stream().map(ServerInfo::id).toList();
    if (!Failures.isExpected(failure) && context.areUp(servers)) {
      stuck.note(
          inode, failure.detail() + "; 'distfs scrub --wait' repairs or lists damaged files");
    }
  }

  private void surveyAll(CompactionPass pass, SurveySchedule.Situation situation) {
    pass.emptySparse(ExtentTable.Inodes.ALL, percent(situation.low()));
    if (!situation.low() && queueSeen.isPresent()) {
      defragmenter.run(pass, this::noteFailure);
    }
  }

  /** Returns whether the pass did all that it planned. */
  private boolean run(CompactionPass pass, Consumer<CompactionPass> work) {
    running.add(pass);
    try {
      work.accept(pass);
      pass.requireComplete();
      return true;
    } catch (FsException e) {
      if (context.isActive()) {
        if (obstacle == null) {
          LOG.info("compaction is paused: {}", e.detail());
        }
        obstacle = e.detail();
      }
      return false;
    } finally {
      running.remove(pass);
      if (pass.hasWritten()) {
        changes.incrementAndGet();
      }
    }
  }

  private Optional<Attributes> attributes(InodeId inode) {
    return context.extents(table -> Optional.ofNullable(table.attributes(inode)));
  }

  private static int percent(boolean low) {
    return low ? SparsePlanner.EAGER_PERCENT : SparsePlanner.LAZY_PERCENT;
  }
}
