package io.distfs.server.block;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.server.block.medium.BlockFileMedium;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Scheduler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forces of one block file, grouped: whatever was asked for while a force ran goes together in the
 * next. Thread-safe; no lock is held across a force or a callback, and at most one thread runs
 * them.
 *
 * <p>The waiting list is bounded by the blocks being written and those deleted since the last
 * force. The first failure is final: after it the kernel may have dropped the dirty pages and a
 * later fdatasync(2) would say "fine" about data that is lost.
 */
final class GroupCommit {
  private static final Logger LOG = LoggerFactory.getLogger(GroupCommit.class);

  private final BlockFileMedium medium;
  private final Executor executor;
  private final BlockCounters counters;
  private final BiConsumer<String, Throwable> seal;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private List<ForceRequest> waiting = new ArrayList<>();

  @GuardedBy("lock")
  private boolean scheduled;

  @GuardedBy("lock")
  private boolean running;

  @GuardedBy("lock")
  private @Nullable FsException failure;

  /** Nothing is left that a force could save. */
  @GuardedBy("lock")
  private boolean ended;

  /** Ended while a force ran: who runs it closes the medium. */
  @GuardedBy("lock")
  private boolean toClose;

  GroupCommit(
      BlockFileMedium medium,
      Executor executor,
      BlockCounters counters,
      BiConsumer<String, Throwable> seal) {
    this.medium = medium;
    this.executor = executor;
    this.counters = counters;
    this.seal = seal;
  }

  /** Adds a request; an urgent one starts a force, any other goes along with the next. */
  void add(ForceRequest request, boolean urgent) {
    boolean start = false;
    FsException failed;
    lock.lock();
    try {
      failed = failure;
      if (failed == null) {
        waiting.add(request);
        start = urgent && !scheduled && !running;
        scheduled |= start;
      }
    } finally {
      lock.unlock();
    }
    if (failed != null) {
      request.failed(failed);
    } else if (start) {
      executor.execute(this::run);
    }
  }

  /** Forces until nothing waits, unless another thread is at it, which then does it. */
  void run() {
    if (!begin()) {
      return;
    }
    for (List<ForceRequest> batch = take(); !batch.isEmpty(); batch = take()) {
      FsException failed = force();
      for (ForceRequest request : batch) {
        tell(request, failed);
      }
    }
  }

  /** A request that breaks seals the file rather than leave all others waiting for ever. */
  private void tell(ForceRequest request, @Nullable FsException failed) {
    try {
      if (failed == null) {
        request.forced();
      } else {
        request.failed(failed);
      }
    } catch (IllegalStateException e) {
      var _ = fail("broken invariant", e);
    } catch (InternalError e) { // how the JVM tells of an I/O error under a mapping, maybe late
      var _ = fail("I/O error", e);
    } catch (RuntimeException | Error e) { // whoever waits for this one gives it up in time
      LOG.error("{}: an fsync completion callback failed", medium.name(), e);
    }
  }

  private boolean begin() {
    lock.lock();
    try {
      scheduled = false;
      if (running) {
        return false;
      }
      running = true;
      return true;
    } finally {
      lock.unlock();
    }
  }

  private List<ForceRequest> take() {
    List<ForceRequest> batch;
    boolean close;
    lock.lock();
    try {
      batch = waiting;
      waiting = new ArrayList<>();
      running = !batch.isEmpty();
      close = toClose && !running;
      toClose &= running;
    } finally {
      lock.unlock();
    }
    if (close) {
      medium.close();
    }
    return batch;
  }

  /** Closes the medium of a file without blocks, but not under a force; later ones do nothing. */
  void end() {
    lock.lock();
    try {
      ended = true;
      toClose = running;
      if (toClose) {
        return;
      }
    } finally {
      lock.unlock();
    }
    medium.close();
  }

  private @Nullable FsException force() {
    lock.lock();
    try {
      if (failure != null || ended) {
        return failure;
      }
    } finally {
      lock.unlock();
    }
    long began = counters.fsyncs.begin();
    try {
      medium.force(); // the commit: from here on the batch is durable
      counters.forces.increment();
      return null;
    } catch (IOException | RuntimeException | Error e) { // whatever it was: nobody else is told
      return fail("force failed", e);
    } finally {
      counters.fsyncs.end(began);
    }
  }

  private FsException fail(String what, Throwable cause) {
    FsException failed =
        new FsException(Errno.EIO, medium.name() + ": " + what + ": " + cause, cause);
    lock.lock();
    try {
      failure = failed;
    } finally {
      lock.unlock();
    }
    seal.accept(what, cause);
    return failed;
  }
}
