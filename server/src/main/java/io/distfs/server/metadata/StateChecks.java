package io.distfs.server.metadata;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.rules.check.Verifier;
import io.distfs.rules.row.MetaStore;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.StateSum;
import io.distfs.shared.message.VerifyReport;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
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
  private final TreeMap<Long, CompletableFuture<VerifyReport>> checks = new TreeMap<>();

  @GuardedBy("lock")
  private @Nullable Check next;

  @GuardedBy("lock")
  private boolean running;

  @GuardedBy("lock")
  private long newest;

  private volatile @Nullable StateSum last;

  private record Check(
      long index, MetaStore.Snapshot snapshot, CompletableFuture<VerifyReport> report) {}

  /** A marked entry was applied; the snapshot is as of that entry, and given up. */
  void begin(long index, MetaStore.Snapshot snapshot) {
    Check dropped;
    boolean starts;
    lock.lock();
    try {
      Check given = new Check(index, snapshot, new CompletableFuture<>());
      checks.put(index, given.report());
      if (checks.size() > KEPT_MAX) {
        var _ = checks.pollFirstEntry(); // long done: newer ones have run, or taken its place
      }
      dropped = next;
      next = given;
      newest = index;
      starts = !running;
      running = true;
    } finally {
      lock.unlock();
    }
    if (dropped != null) {
      dropped.snapshot().close();
      giveUp(dropped.report(), dropped.index());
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
      Check left = take();
      while (left != null) {
        left.snapshot().close();
        giveUp(left.report(), left.index());
        left = take();
      }
    }
  }

  private void runAll() {
    for (Check check = take(); check != null; check = take()) {
      try (MetaStore.Snapshot snapshot = check.snapshot()) {
        VerifyReport report = Verifier.verify(snapshot);
        report.problems().forEach(problem -> LOG.error("metadata verification found: {}", problem));
        last = new StateSum(check.index(), report.stateHash());
        check.report().complete(report);
      } catch (RuntimeException | Error e) { // the top of this thread; the next check comes
        LOG.error("the check of the state at entry {} failed", check.index(), e);
        check.report().completeExceptionally(new FsException(Errno.EIO, "check failed: " + e, e));
      }
    }
  }

  private @Nullable Check take() {
    lock.lock();
    try {
      Check taken = next;
      next = null;
      running = taken != null;
      return taken;
    } finally {
      lock.unlock();
    }
  }

  /**
   * The report of a check, when it is done; EAGAIN if there is none: the mark is yet to be applied
   * here, or its check was left out for a newer one, or is forgotten.
   */
  CompletableFuture<VerifyReport> at(long index) {
    lock.lock();
    try {
      CompletableFuture<VerifyReport> report = checks.get(index);
      if (report != null) {
        return report;
      }
    } finally {
      lock.unlock();
    }
    CompletableFuture<VerifyReport> none = new CompletableFuture<>();
    giveUp(none, index);
    return none;
  }

  private static void giveUp(CompletableFuture<VerifyReport> report, long index) {
    report.completeExceptionally(
        new FsException(
            Errno.EAGAIN, "this server has no check of its state as of entry " + index));
  }

  /** The mark whose check is under way, or 0. */
  long underWay() {
    lock.lock();
    try {
      CompletableFuture<VerifyReport> report = checks.get(newest);
      return report == null || report.isDone() ? 0 : newest;
    } finally {
      lock.unlock();
    }
  }

  /** The last sum, or null. */
  @Nullable StateSum last() {
    return last;
  }

  /** Whether this server's state was another as of that entry; not if it was not summed up. */
  boolean contradicts(StateSum other) {
    lock.lock();
    try {
      CompletableFuture<VerifyReport> own = checks.get(other.index());
      return own != null
          && own.isDone()
          && !own.isCompletedExceptionally()
          && own.join().stateHash() != other.hash();
    } finally {
      lock.unlock();
    }
  }
}
