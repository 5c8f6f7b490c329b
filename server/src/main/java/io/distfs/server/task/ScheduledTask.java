package io.distfs.server.task;

import io.distfs.server.store.BackgroundReads;
import io.distfs.shared.config.TimeSpan;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A task with what its runner knows of it. {@link #round} is for the lane's thread; any thread
 * reads the state. An idle round allocates nothing.
 */
final class ScheduledTask {
  private static final Logger LOG = LoggerFactory.getLogger(ScheduledTask.class);

  /** Shorter rounds are not worth a line in the status. */
  private static final long BUSY_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Leases and reports depend on tasks, so these must resume soon after the cause has gone. */
  private static final int BACK_OFF_PERIODS_MAX = 8;

  private static final long BACK_OFF_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  private final TaskRunner runner;
  private final TaskSpec spec;
  private final Task task;
  private final BooleanSupplier isLaneClosed;
  private final AtomicLong steps = new AtomicLong();
  private final AtomicLong failures = new AtomicLong();
  private final BackgroundReads reads = new BackgroundReads();

  private long resumeNanos;
  private boolean wasProblem;

  /** The term of a leader's task's last round. */
  private volatile long term = TaskRunner.NOT_LEADING;

  private volatile boolean isInRound;
  private volatile long roundBeganNanos;
  private volatile Step last = Step.IDLE;
  private volatile @Nullable Blocked blocked;
  private volatile @Nullable Failing failing;
  private volatile long succeededMillis;

  /** Failures in a row. */
  private record Failing(String cause, long firstNanos, long lastNanos, long pauseNanos) {}

  ScheduledTask(TaskRunner runner, TaskSpec spec, Task task, BooleanSupplier isLaneClosed) {
    this.runner = runner;
    this.spec = spec;
    this.task = task;
    this.isLaneClosed = isLaneClosed;
    this.resumeNanos = runner.nanos();
  }

  /** Steps until the task is idle, waits, fails or is cancelled. */
  void round() {
    try {
      if (mayRun()) {
        roundBeganNanos = runner.nanos();
        isInRound = true;
        runner.setCurrent(this);
        reads.begin();
        do {
          step();
        } while (last instanceof Step.Progress && !isCancelled());
      }
    } catch (RuntimeException | Error e) { // the timer would end all later rounds in silence
      failed(e);
    } finally {
      isInRound = false;
      runner.setCurrent(null);
      reads.end();
    }
  }

  /** Whether its next round can wait for the server to wake. For the lane's thread. */
  boolean isDormant() {
    return runner.isIdle() && (isCancelled() || !spec.hasIdleWork().getAsBoolean());
  }

  private boolean mayRun() {
    if (spec.scope() == TaskSpec.Scope.LEADER) {
      followTerm();
    }
    boolean isEnabled =
        switch (spec.scope()) {
          case LEADER, EVERY_SERVER -> runner.isServing();
          case FROM_START, UNTIL_CLOSED -> true;
        };
    return isEnabled && !isCancelled() && runner.nanos() - resumeNanos >= 0;
  }

  private void followTerm() {
    long leading = runner.leadingTerm();
    if (leading != term) {
      boolean hasLed = term != TaskRunner.NOT_LEADING;
      last = Step.IDLE;
      blocked = null;
      failing = null;
      wasProblem = false;
      resumeNanos = runner.nanos();
      term = leading;
      if (hasLed) {
        task.reset();
      }
    }
  }

  boolean isCancelled() {
    return isLaneClosed.getAsBoolean()
        || switch (spec.scope()) {
          case LEADER ->
              runner.isStopping() || term == TaskRunner.NOT_LEADING || term != runner.leadingTerm();
          case EVERY_SERVER, FROM_START -> runner.isStopping();
          case UNTIL_CLOSED -> false;
        };
  }

  private void step() {
    steps.incrementAndGet();
    Step result = task.step();
    last = result;
    blocked = task.blocked();
    failing = null;
    if (result instanceof Step.Waiting waiting) {
      resumeNanos = runner.nanos() + waiting.pause().toNanos();
    } else {
      succeededMillis = Scheduler.current().millis();
    }
    logChange();
  }

  private void failed(Throwable failure) {
    log(spec.name(), failure);
    if (runner.isExpected(failure)) {
      last = new Step.Waiting(Reasons.of(failure), Duration.ZERO);
      failing = null;
      return;
    }
    failures.incrementAndGet();
    long now = runner.nanos();
    Failing before = failing;
    long period = spec.period().toNanos();
    long pause =
        before == null
            ? 0
            : Math.min(
                2 * Math.max(period, before.pauseNanos()),
                Math.min(BACK_OFF_PERIODS_MAX * period, BACK_OFF_NANOS_MAX));
    last = Step.IDLE;
    failing =
        new Failing(Reasons.of(failure), before == null ? now : before.firstNanos(), now, pause);
    resumeNanos = now + pause;
    logChange();
  }

  static void log(String name, Throwable failure) {
    if (failure instanceof FsException || Failures.isExpected(failure)) {
      LOG.warn("task {} failed, will try again: {}", name, Reasons.of(failure));
    } else {
      LOG.error("task {} failed unexpectedly, will try again", name, failure);
    }
  }

  private void logChange() {
    Activity trouble = trouble();
    boolean isProblem = trouble != null && trouble.problem();
    if (trouble != null && isProblem && !wasProblem) {
      LOG.warn("{}", trouble.detail());
    } else if (wasProblem && !isProblem) {
      LOG.info("task {} has recovered", spec.name());
    }
    wasProblem = isProblem;
  }

  /** The task's line for {@code distfs status}. */
  Optional<Activity> activity() {
    if (isCancelled()) {
      return Optional.empty();
    }
    Activity trouble = trouble();
    return Optional.ofNullable(trouble != null || spec.hasOwnStatus() ? trouble : progress());
  }

  private @Nullable Activity trouble() {
    Failing failed = failing;
    Blocked skipped = blocked;
    Activity failure = failed == null ? null : describe(failed);
    return skipped == null || (failure != null && failure.problem()) ? failure : describe(skipped);
  }

  /** One failure of a task with a long period is no problem: a later one has to confirm it. */
  private Activity describe(Failing failed) {
    return line(
        "task %s has been failing for %s: %s"
            .formatted(spec.name(), since(failed.firstNanos()), failed.cause()),
        failed.lastNanos() - failed.firstNanos() >= TaskRunner.PATIENCE.toNanos());
  }

  private Activity describe(Blocked skipped) {
    String others = skipped.items() > 1 ? " (" + skipped.items() + " items in all)" : "";
    return line(
        "task %s has been skipping %s for %s%s: %s"
            .formatted(
                spec.name(), skipped.item(), since(skipped.sinceNanos()), others, skipped.cause()),
        runner.nanos() - skipped.sinceNanos() >= TaskRunner.PATIENCE.toNanos());
  }

  private @Nullable Activity progress() {
    Step step = last;
    if (isInRound && runner.nanos() - roundBeganNanos >= BUSY_NANOS) {
      long left = step instanceof Step.Progress progress ? progress.left() : -1;
      return line(
          "busy for " + since(roundBeganNanos) + (left < 0 ? "" : ", " + left + " left"), false);
    }
    return step instanceof Step.Waiting waiting ? line("waiting: " + waiting.cause(), false) : null;
  }

  private Activity line(String detail, boolean isProblem) {
    return new Activity(spec.name(), detail, 0, -1, isProblem);
  }

  private String since(long nanos) {
    return TimeSpan.about(TimeUnit.NANOSECONDS.toSeconds(runner.nanos() - nanos));
  }

  TaskSpec spec() {
    return spec;
  }

  long steps() {
    return steps.get();
  }

  long failures() {
    return failures.get();
  }

  BackgroundReads reads() {
    return reads;
  }

  int blockedItems() {
    Blocked skipped = blocked;
    return skipped == null ? 0 : skipped.items();
  }

  long succeededMillis() {
    return succeededMillis;
  }
}
