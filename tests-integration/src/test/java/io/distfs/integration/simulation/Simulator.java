package io.distfs.integration.simulation;

import io.distfs.integration.simulation.Violation.Invariant;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.Schedulers;
import io.distfs.shared.runtime.ThreadKind;
import java.lang.reflect.Constructor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs simulated threads one at a time on the calling thread, in an order that a seed decides, and
 * advances the time when none can run. One run at a time in a JVM.
 *
 * <p>Each is a virtual thread whose executor is this class, so the product's code blocks as usual.
 * Nothing in this package needs a lock: a thread runs until it parks or yields.
 */
final class Simulator {
  /** What a turn of a thread and a reading of the clock cost, so that no loop stops the time. */
  private static final long TURN_NANOS = 2_000;

  private static final long READING_NANOS = 20;
  private static final int PER_MILLE = 1_000;

  /** Of a stall, as a power of two in microseconds: a quarter of a second. */
  private static final int STALL_BITS_MAX = 18;

  /** A yield before a lock may last as long as a commit. */
  private static final long PREEMPTION_NANOS_MAX = 8_000_000;

  private static final int PREEMPTIONS_PER_STALL = 4;
  private static final long MONITOR_WAIT_NANOS = 100_000;
  private static final long MONITOR_WAITS_MAX = 100_000;

  private static final StackWalker STACK = StackWalker.getInstance();
  private static final int FRAMES_MAX = 15;
  private static final Constructor<?> BUILDER = virtualThreadBuilder();
  private static volatile @Nullable Simulator active;

  static {
    Schedulers.replace(Simulator::processOfCaller);
  }

  /** How long anything may be waited for. */
  final Duration patience;

  private final long seed;
  private final Trace trace;
  private final RandomGenerator order;
  private final Thread carrier = Thread.currentThread();
  private final PriorityQueue<Alarm> alarms = new PriorityQueue<>();
  private final List<SimulatedThread> runnable = new ArrayList<>();
  private final Jitter jitter;
  private long now;
  private long serial;
  private long turns;
  private @Nullable SimulatedProcess process;
  private volatile @Nullable SimulatedThread running;
  private volatile @Nullable Violation violation;

  /**
   * How roughly threads are treated.
   *
   * @param yieldsPerMille of the locks that are acquired, those before which another thread runs
   * @param stallsPerMille of the turns, those that come late
   */
  record Jitter(int yieldsPerMille, int stallsPerMille) {}

  /** Something to do at a time; it runs on the carrier, and must not block. */
  static final class Alarm implements Comparable<Alarm> {
    private final long dueNanos;
    private final long serial;
    private final Runnable action;

    private Alarm(long dueNanos, long serial, Runnable action) {
      this.dueNanos = dueNanos;
      this.serial = serial;
      this.action = action;
    }

    @Override
    public int compareTo(Alarm other) {
      return dueNanos != other.dueNanos
          ? Long.compare(dueNanos, other.dueNanos)
          : Long.compare(serial, other.serial);
    }
  }

  /** A virtual thread, as its own executor. */
  final class SimulatedThread implements Executor {
    final SimulatedProcess owner;
    final Thread thread;
    private final long id = ++serial;
    private final String name;
    private Runnable continuation = () -> {};
    int locksHeld;
    private boolean isYielding;
    private boolean isLate;

    /** Set when it may go on within its turn. */
    private volatile @Nullable Runnable resumption;

    private SimulatedThread(SimulatedProcess owner, String name, Runnable task) {
      this.owner = owner;
      this.name = name;
      this.thread =
          builder(this)
              .name(name)
              .uncaughtExceptionHandler((_, cause) -> died(cause))
              .unstarted(task);
    }

    @Override
    public void execute(Runnable next) {
      if (equals(running) && !isYielding) {
        resumption = next;
        return;
      }
      if (!isInside()) {
        fail(
            new Violation(
                Invariant.DETERMINISM,
                "%s was woken by %s".formatted(this, Thread.currentThread())));
        return;
      }
      continuation = next;
      int index = runnable.size();
      while (index > 0 && isInterruptedBefore(runnable.get(index - 1))) {
        index--;
      }
      runnable.add(index, this);
    }

    /** An executor interrupts its threads in the hash order of their IDs, which the JVM assigns. */
    private boolean isInterruptedBefore(SimulatedThread other) {
      return thread.isInterrupted()
          && other.thread.isInterrupted()
          && name.equals(other.name)
          && id < other.id;
    }

    /**
     * Runs until it parks, yields or ends. A monitor that a thread of the JVM holds, such as the
     * cleaner's, does not end the turn: no seed decides when that happens.
     */
    private void run() {
      continuation.run();
      for (long spins = 0; !isYielding && isAtMonitor(); spins++) {
        Runnable next = resumption;
        if (next != null) {
          resumption = null;
          next.run();
        } else if (spins < MONITOR_WAITS_MAX) {
          LockSupport.parkNanos(MONITOR_WAIT_NANOS);
        } else {
          fail(
              new Violation(
                  Invariant.DETERMINISM,
                  this + " waits for a monitor at " + List.of(thread.getStackTrace())));
          return;
        }
      }
      isYielding = false;
    }

    private boolean isAtMonitor() {
      Thread.State state = thread.getState();
      return state == Thread.State.BLOCKED || state == Thread.State.RUNNABLE;
    }

    /** By itself, before a lock: others may run first, or time may pass. */
    void mayYield() {
      if (order.nextInt(PER_MILLE) < jitter.yieldsPerMille) {
        yieldIf(!runnable.isEmpty());
      }
    }

    /** By itself, where it might wait for a disk. */
    void mayStall() {
      yieldIf(false);
    }

    @SuppressWarnings("ThreadPriorityCheck") // the simulator is this thread's scheduler
    private void yieldIf(boolean isWanted) {
      boolean stalls = order.nextInt(PER_MILLE) < PREEMPTIONS_PER_STALL * jitter.stallsPerMille;
      if ((stalls || isWanted) && locksHeld == 0 && !isInMonitor()) {
        isLate = stalls;
        isYielding = true;
        Thread.yield();
      }
    }

    /** The JVM would wake a second caller of {@code compute}, at a time that no seed decides. */
    private static boolean isInMonitor() {
      return STACK.walk(
          frames ->
              frames
                  .limit(FRAMES_MAX)
                  .anyMatch(
                      frame -> frame.getClassName().equals(ConcurrentHashMap.class.getName())));
    }

    private void died(Throwable cause) {
      fail(
          cause instanceof Violation known
              ? known
              : new Violation(Invariant.ERRORS, this + " died", cause));
    }

    @Override
    public String toString() {
      return "thread '%s' of %s".formatted(name, owner);
    }
  }

  Simulator(long seed, Jitter jitter, Duration patience, Trace trace) {
    this.patience = patience;
    this.seed = seed;
    this.jitter = jitter;
    this.trace = trace;
    this.order = stream(seed, "threads");
  }

  /** The JDK has no public way to give a virtual thread an executor. */
  private static Constructor<?> virtualThreadBuilder() {
    try {
      Constructor<?> builder =
          Class.forName("java.lang.ThreadBuilders$VirtualThreadBuilder")
              .getDeclaredConstructor(Executor.class);
      builder.setAccessible(true);
      return builder;
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this JDK cannot run virtual threads on another executor", e);
    }
  }

  private static Thread.Builder builder(Executor executor) {
    try {
      return (Thread.Builder) BUILDER.newInstance(executor);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("making a virtual thread", e);
    }
  }

  /** Null outside a simulation. */
  static @Nullable SimulatedProcess processOfCaller() {
    Simulator simulator = active;
    return simulator != null && simulator.isInside() ? simulator.process : null;
  }

  /**
   * Numbers that depend on the seed and the purpose alone, so that purposes do not disturb each
   * other.
   */
  static RandomGenerator stream(long seed, String purpose) {
    return new SplittableRandom(new SplittableRandom(seed).nextLong() + purpose.hashCode());
  }

  RandomGenerator stream(String purpose) {
    return stream(seed, purpose);
  }

  /** Runs a script in a thread of its own, until it returns. Other threads are then abandoned. */
  void run(Runnable script) {
    active = this;
    try {
      Thread main =
          new SimulatedProcess(this, "script", Duration.ZERO)
              .start(ThreadKind.VIRTUAL, "script", script);
      while (violation == null && main.isAlive()) {
        advance();
      }
    } finally {
      active = null;
    }
    Violation found = violation;
    if (found != null) {
      throw found;
    }
  }

  private void advance() {
    Alarm next = alarms.peek();
    if (next != null && (next.dueNanos <= now || runnable.isEmpty())) {
      alarms.remove();
      now = Math.max(now, next.dueNanos);
      next.action.run();
    } else if (runnable.isEmpty()) {
      fail(new Violation(Invariant.LIVENESS, "all threads wait for each other"));
    } else {
      Collections.swap(runnable, order.nextInt(runnable.size()), runnable.size() - 1);
      turn(runnable.removeLast());
    }
  }

  private void turn(SimulatedThread thread) {
    if (!thread.owner.isRunning()) {
      thread.owner.defer(() -> runnable.add(thread));
    } else if (thread.isLate) {
      thread.isLate = false;
      after(order.nextLong(PREEMPTION_NANOS_MAX), () -> runnable.add(thread));
    } else if (order.nextInt(PER_MILLE) < jitter.stallsPerMille) {
      after(1_000L << order.nextInt(STALL_BITS_MAX + 1), () -> runnable.add(thread));
    } else {
      now += TURN_NANOS;
      turns++;
      record(thread.name, thread.id);
      running = thread;
      within(thread.owner, thread::run);
      running = null;
    }
  }

  /** Runs something for which {@link Scheduler#current} is that process. */
  void within(SimulatedProcess owner, Runnable action) {
    SimulatedProcess outer = process;
    process = owner;
    try {
      action.run();
    } finally {
      process = outer;
    }
  }

  private boolean isInside() {
    Thread caller = Thread.currentThread();
    SimulatedThread current = running;
    return caller.equals(carrier) || (current != null && caller.equals(current.thread));
  }

  Thread newThread(SimulatedProcess owner, String name, Runnable task) {
    return new SimulatedThread(owner, name, task).thread;
  }

  /** Null in an alarm, and outside a simulation. */
  static @Nullable SimulatedThread caller() {
    Simulator simulator = active;
    return simulator != null && simulator.isInside() ? simulator.running : null;
  }

  /** Nanoseconds since the run began. */
  long now() {
    return now;
  }

  /** As {@link #now}, but never twice the same. */
  long read() {
    now += READING_NANOS;
    return now;
  }

  long turns() {
    return turns;
  }

  void after(long nanos, Runnable action) {
    alarms.add(new Alarm(now + Math.clamp(nanos, 0, Long.MAX_VALUE / 4), ++serial, action));
  }

  /** Enters an event into the trace. */
  void record(String event, long detail) {
    trace.add(now, event, detail);
  }

  /** Ends the run after this turn. The first violation counts. */
  void fail(Violation found) {
    if (violation == null) {
      violation = found;
      RunLog.note(found);
    }
  }
}
