package io.distfs.server.metadata;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.store.BackgroundReads;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.StateSum;
import io.distfs.shared.message.VerifyReport;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks and sums up the state as of marked entries, while later ones are applied. Thread-safe.
 *
 * <p>One check runs at a time, and one more waits, the newest: each holds a snapshot of the store,
 * which keeps what was written over since.
 */
final class StateChecks {
  /** Checks remembered; the oldest goes first. */
  private static final int KEPT_MAX = 16;

  private static final Logger LOG = LoggerFactory.getLogger(StateChecks.class);

  private final ReentrantLock lock = Scheduler.current().newLock();

  /** By the entry's index. */
  @GuardedBy("lock")
  private final TreeMap<Long, StateCheck> checks = new TreeMap<>();

  @GuardedBy("lock")
  private @Nullable StateCheck next;

  @GuardedBy("lock")
  private boolean running;

  private final BackgroundReads reads = new BackgroundReads();
  private final MetaStore store;
  private final StateCheck.Pace pace;
  private volatile Supplier<Duration> turn = () -> Duration.ZERO;
  private volatile long markedNanos;

  StateChecks(MetaStore store, StateCheck.Pace pace) {
    this.store = store;
    this.pace = pace;
    this.markedNanos = pace.nanoClock().getAsLong();
  }

  /** See {@link StateCheck#run}. */
  void setTurn(Supplier<Duration> wait) {
    turn = wait;
  }

  BackgroundReads reads() {
    return reads;
  }

  /** Since the last mark of any leader, or since this server started. */
  Duration sinceMark() {
    return Duration.ofNanos(pace.nanoClock().getAsLong() - markedNanos);
  }

  /** Checks the state as it is now, on the calling thread. */
  VerifyReport verifyNow() {
    StateCheck check = new StateCheck(0, store, pace);
    check.hurry();
    return run(check);
  }

  /** A marked entry was applied, and is the last one in the store. */
  void begin(long index) {
    StateCheck given = new StateCheck(index, store, pace);
    markedNanos = pace.nanoClock().getAsLong();
    StateCheck dropped;
    boolean starts;
    lock.lock();
    try {
      checks.values().forEach(StateCheck::supersede);
      checks.put(index, given);
      if (checks.size() > KEPT_MAX) {
        var _ = checks.pollFirstEntry(); // long done: newer ones have run, or taken its place
      }
      dropped = next;
      next = given;
      starts = !running;
      running = true;
    } finally {
      lock.unlock();
    }
    if (dropped != null) {
      dropped.discard();
    }
    if (starts) {
      start();
    }
  }

  /** On a thread of its own, since marks are days apart: an idle one would only take memory. */
  private void start() {
    try {
      Thread _ = Scheduler.current().start(ThreadKind.DAEMON, "distfs-state-check", this::runAll);
    } catch (OutOfMemoryError e) { // "unable to create native thread"
      LOG.warn("no thread to check the state now: {}", e.toString());
      StateCheck left = take();
      while (left != null) {
        left.discard();
        left = take();
      }
    }
  }

  private void runAll() {
    for (StateCheck check = take(); check != null; check = take()) {
      try {
        VerifyReport report = run(check);
        report.problems().forEach(problem -> LOG.error("metadata verification found: {}", problem));
        check.report().complete(report);
      } catch (RuntimeException | Error e) { // the top of this thread; the next check comes
        check.report().completeExceptionally(logged(check.index(), e));
      }
    }
  }

  private VerifyReport run(StateCheck check) {
    reads.begin();
    try {
      return check.run(turn.get());
    } finally {
      reads.end();
    }
  }

  private static FsException logged(long index, Throwable failure) {
    if (failure instanceof FsException ended
        && (ended.errno() == Errno.EAGAIN || ended.errno() == Errno.EHOSTDOWN)) {
      LOG.info("the check of the state at entry {} yields to a newer one or to a stop", index);
      return ended;
    }
    LOG.error("the check of the state at entry {} failed", index, failure);
    return new FsException(Errno.EIO, "check failed: " + failure, failure);
  }

  private @Nullable StateCheck take() {
    lock.lock();
    try {
      StateCheck taken = next;
      next = null;
      running = taken != null;
      return taken;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Hurries a check, and returns its report; EAGAIN if there is none: the mark is yet to be applied
   * here, or its check was left out for a newer one, or is forgotten.
   */
  CompletableFuture<VerifyReport> at(long index) {
    StateCheck check = newest(each -> each.index() == index);
    if (check == null) {
      return CompletableFuture.failedFuture(StateCheck.missing(index));
    }
    check.hurry();
    return check.report();
  }

  /** The newest mark if a command waits for its check, or 0. A paced one may be hours old. */
  long awaited() {
    StateCheck check = newest(_ -> true);
    return check != null && check.isHurried() && !check.report().isDone() ? check.index() : 0;
  }

  /** The last sum, or null. */
  @Nullable StateSum last() {
    StateCheck check = newest(each -> each.sum() != null);
    return check == null ? null : check.sum();
  }

  /** Whether this server's state was another as of that entry; not if it was not summed up. */
  boolean contradicts(StateSum other) {
    StateCheck own = newest(each -> each.index() == other.index());
    StateSum sum = own == null ? null : own.sum();
    return sum != null && sum.hash() != other.hash();
  }

  private @Nullable StateCheck newest(Predicate<StateCheck> wanted) {
    lock.lock();
    try {
      return checks.descendingMap().values().stream().filter(wanted).findFirst().orElse(null);
    } finally {
      lock.unlock();
    }
  }
}
