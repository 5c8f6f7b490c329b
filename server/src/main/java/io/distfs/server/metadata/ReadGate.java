package io.distfs.server.metadata;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.server.raft.RaftEngine;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.Responder;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets reads see the state only after a read barrier that began when they were here already: so
 * they are linearizable. One barrier is in flight, and all reads that queue meanwhile share the
 * next. Thread-safe; never blocks.
 */
public final class ReadGate {
  /** Most reads waiting for a barrier; beyond it EAGAIN. */
  public static final int QUEUE_MAX = ReadPool.QUEUE_MAX;

  private static final Logger LOG = LoggerFactory.getLogger(ReadGate.class);

  private final RaftEngine raft;
  private final ReadPool pool;
  private final LongSupplier nanoClock;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final FairQueue<ReadPool.Job> queue = new FairQueue<>(QUEUE_MAX);

  @GuardedBy("lock")
  private boolean inFlight;

  private volatile long ledNanos;
  private volatile long spacingNanos;

  ReadGate(RaftEngine raft, ReadPool pool, LongSupplier nanoClock) {
    this.raft = raft;
    this.pool = pool;
    this.nanoClock = nanoClock;
    this.ledNanos = nanoClock.getAsLong();
  }

  /** Runs a read behind the next barrier; failures go to the responder. */
  public void enter(Read read, Responder responder) {
    boolean taken;
    lock.lock();
    try {
      taken =
          queue.offer(
              responder.connection(), new ReadPool.Job(read, responder, nanoClock.getAsLong()));
    } finally {
      lock.unlock();
    }
    if (taken) {
      beginNext();
    } else {
      responder.fail(Errno.EAGAIN, "too many reads wait for a barrier; try again");
    }
  }

  /** Runs a read without a barrier: what it sees may be out of date, which it has to rule out. */
  public void bypass(Read read, Responder responder) {
    pool.submit(new ReadPool.Job(read, responder, nanoClock.getAsLong()));
  }

  /** For a read that waits for another one; see {@link ReadPool#reportProgress}. */
  void reportProgress(Responder responder) {
    pool.reportProgress(responder);
  }

  /** Exports the queue of reads that wait for a thread, under that name. */
  public void exportTo(Metrics metrics, String name) {
    pool.exportTo(metrics, name);
  }

  /** Sets the least time between two barriers, so that more reads share each. */
  public void setSpacing(long nanos) {
    spacingNanos = nanos;
  }

  /** When the last barrier began that was passed. */
  public long ledNanos() {
    return ledNanos;
  }

  private void beginNext() {
    ReadPool.Job first;
    lock.lock();
    try {
      first = queue.peek();
      if (inFlight || first == null) {
        return;
      }
      inFlight = true;
    } finally {
      lock.unlock();
    }
    long delayNanos = ledNanos + spacingNanos - nanoClock.getAsLong();
    if (delayNanos > 0) {
      first.responder.afterWhile(delayNanos, this::begin);
    } else {
      begin();
    }
  }

  private void begin() {
    List<ReadPool.Job> jobs;
    lock.lock();
    try {
      jobs = queue.drain();
    } finally {
      lock.unlock();
    }
    long begun = nanoClock.getAsLong();
    CompletableFuture<Void> barrier;
    try {
      barrier = raft.readBarrier();
    } catch (RuntimeException | Error e) { // no read would be let in any more behind these
      LOG.error("cannot request a read barrier", e);
      barrier = CompletableFuture.failedFuture(e);
    }
    var _ = barrier.whenComplete((nothing, error) -> passed(jobs, begun, error));
  }

  private void passed(List<ReadPool.Job> jobs, long begunNanos, @Nullable Throwable error) {
    if (error == null) {
      ledNanos = begunNanos;
    }
    lock.lock();
    try {
      inFlight = false;
    } finally {
      lock.unlock();
    }
    if (error != null) {
      jobs.forEach(job -> fail(job.responder, error));
    } else {
      jobs.forEach(pool::submit);
    }
    beginNext();
  }

  public static void fail(Responder responder, Throwable error) {
    Throwable cause = Futures.cause(error);
    if (cause instanceof NotLeaderException elsewhere) {
      responder.redirect(elsewhere.leader());
    } else if (cause instanceof FsException refused) {
      responder.fail(refused.errno(), refused.detail());
    } else {
      responder.fail(Errno.EAGAIN, "no read barrier: " + cause);
    }
  }
}
