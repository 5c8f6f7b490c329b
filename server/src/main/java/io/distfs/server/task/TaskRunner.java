package io.distfs.server.task;

import io.distfs.server.store.BackgroundReads;
import io.distfs.shared.maintenance.Activity;
import io.distfs.shared.metrics.Metrics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs the periodic tasks of one server on {@link TaskLane}s. It decides whether a task may run,
 * cancels it, backs off after failures, and reports its state. Thread-safe.
 */
public final class TaskRunner implements Cancellation {
  /** A task that is blocked or fails for this long is a problem. */
  public static final Duration PATIENCE = Duration.ofMinutes(1);

  /** The leading term of a server that does not lead. */
  public static final long NOT_LEADING = -1;

  /** A server that nothing has woken for this long is idle. */
  static final Duration IDLE_AFTER = Duration.ofSeconds(10);

  private final BooleanSupplier isServing;
  private final Predicate<Throwable> hasOwnCode;
  private final LongSupplier nanoClock;
  private final List<ScheduledTask> tasks = new CopyOnWriteArrayList<>();
  private final List<TaskLane> lanes = new CopyOnWriteArrayList<>();
  private final Map<String, BackgroundReads> reads = new ConcurrentHashMap<>();

  @SuppressWarnings("ThreadLocalUsage") // the threads are this runner's own, and end with it
  private final ThreadLocal<@Nullable ScheduledTask> current = new ThreadLocal<>();

  private volatile LongSupplier leadingTerm = () -> NOT_LEADING;
  private volatile boolean isStopping;
  private volatile long wokenNanos;

  /**
   * A runner without tasks, on a server that does not lead.
   *
   * @param isServing false while the server catches up with an old cluster, when most tasks wait
   * @param hasOwnCode whether another health code reports a failure; see also {@link Failures}
   */
  public TaskRunner(
      BooleanSupplier isServing, Predicate<Throwable> hasOwnCode, LongSupplier nanoClock) {
    this.isServing = isServing;
    this.hasOwnCode = hasOwnCode;
    this.nanoClock = nanoClock;
    this.wokenNanos = nanoClock.getAsLong();
  }

  /** Sets the source of the term in which this server leads. Some tasks start before Raft does. */
  public void leadBy(LongSupplier termOrNotLeading) {
    leadingTerm = termOrNotLeading;
  }

  /** Starts a thread with this name. The caller closes it. */
  public TaskLane lane(String name) {
    return lane(name, CompletableFuture.completedFuture(null));
  }

  /** As {@link #lane(String)}; its tasks begin once the future completes normally. */
  public TaskLane lane(String name, CompletableFuture<Void> begin) {
    TaskLane lane = new TaskLane(this, name, begin);
    lanes.add(lane);
    return lane;
  }

  /**
   * Dormant tasks run now, and keep their periods until the server is idle again. Does not block.
   */
  public void wake() {
    long before = wokenNanos;
    wokenNanos = nanos();
    // Timed after the write, since a lane may have found the server idle until then.
    if (nanos() - before >= IDLE_AFTER.toNanos()) {
      lanes.forEach(TaskLane::wake);
    }
  }

  boolean isIdle() {
    return nanos() - wokenNanos >= IDLE_AFTER.toNanos();
  }

  /** Whether this server leads. */
  public boolean isLeading() {
    return leadingTerm() != NOT_LEADING;
  }

  ScheduledTask register(TaskSpec spec, Task task, BooleanSupplier isLaneClosed) {
    if (tasks.stream().anyMatch(known -> known.spec().name().equals(spec.name()))) {
      throw new IllegalArgumentException("two tasks are named " + spec.name());
    }
    ScheduledTask scheduled = new ScheduledTask(this, spec, task, isLaneClosed);
    tasks.add(scheduled);
    exportReads(spec.name(), scheduled.reads());
    return scheduled;
  }

  /** Cancels the tasks of all lanes, so that none waits for another while the lanes close. */
  public void stop() {
    isStopping = true;
  }

  @Override
  public boolean isCancelled() {
    ScheduledTask task = current.get();
    return task == null ? isStopping : task.isCancelled();
  }

  /** A line for each task that is busy, waiting, blocked or failing. */
  public List<Activity> activities() {
    return tasks.stream().flatMap(task -> task.activity().stream()).toList();
  }

  /** The activities that raise a health code. */
  public List<Activity> problems() {
    return activities().stream().filter(Activity::problem).toList();
  }

  /** Exports the figures of each task, also of those that start later. */
  public void export(Metrics metrics) {
    List<String> label = List.of("task");
    metrics.totals("task_steps_total", "Steps of a task.", label, each(ScheduledTask::steps));
    metrics.totals(
        "task_failures_total",
        "Steps of a task that ended with an unexpected error.",
        label,
        each(ScheduledTask::failures));
    metrics.totals(
        "task_rows_read_total",
        "Metadata rows that a task has read.",
        label,
        out -> reads.forEach((name, read) -> out.add((double) read.rows(), name)));
    metrics.gauges(
        "task_blocked_items", "Items that a task skips.", label, each(ScheduledTask::blockedItems));
    metrics.gauges(
        "task_last_success_timestamp_seconds",
        "Unix time of a task's last successful step; 0 before the first.",
        label,
        each(task -> task.succeededMillis() / 1000.0));
  }

  /** Exports the rows read by background work, which may run outside the lanes. */
  public void exportReads(String name, BackgroundReads read) {
    reads.put(name, read);
  }

  /** Not exported unless a task has that name. */
  BackgroundReads reads(String name) {
    return Objects.requireNonNullElseGet(reads.get(name), BackgroundReads::new);
  }

  private Metrics.Source each(ToDoubleFunction<ScheduledTask> figure) {
    return out -> tasks.forEach(task -> out.add(figure.applyAsDouble(task), task.spec().name()));
  }

  void setCurrent(@Nullable ScheduledTask task) {
    current.set(task);
  }

  boolean isStopping() {
    return isStopping;
  }

  long leadingTerm() {
    return leadingTerm.getAsLong();
  }

  boolean isServing() {
    return isServing.getAsBoolean();
  }

  long nanos() {
    return nanoClock.getAsLong();
  }

  boolean isExpected(Throwable failure) {
    return Failures.isExpected(failure) || hasOwnCode.test(failure);
  }
}
