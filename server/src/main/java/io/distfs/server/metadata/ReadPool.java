package io.distfs.server.metadata;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.rules.row.MetaStore;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.metrics.Metrics;
import io.distfs.shared.metrics.QueueMetrics;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.Responder;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs reads on snapshots of the store, with equal shares for all connections. Thread-safe; never
 * blocks.
 *
 * <p>A read that takes many rows or a second is <i>slow</i>. At most half of the threads run slow
 * reads, so that the others stay responsive. A read that becomes slow beyond that limit is stopped,
 * and starts again in its turn. Any read is stopped once its client has given up.
 */
final class ReadPool {
  /** Most reads waiting for a thread, and most slow ones besides. */
  static final int QUEUE_MAX = 16_384;

  /** Of {@link PacedReader#PAGE_ROWS} each: several times what a page of a listing takes. */
  static final int FAST_PAGES_MAX = 8;

  /** A client that has got no progress notice for so long has timed out. */
  private static final long FAST_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  /** The default deadline of an operation. A client of 0.4.0 does not say when it gives up. */
  private static final long SLOW_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

  /** Leaves time for a progress notice before the client repeats its query. */
  private static final long FAST_RUN_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  /** After so many reads a thread lets the executor's other tasks run. */
  private static final int READS_PER_TURN = 16;

  private static final Logger LOG = LoggerFactory.getLogger(ReadPool.class);

  private final Supplier<MetaStore.Snapshot> store;
  private final Executor executor;
  private final int threads;
  private final LongSupplier nanoClock;
  private final ProgressCount pagesRead = new ProgressCount();
  private final QueueMetrics queueMetrics = new QueueMetrics();
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final FairQueue<Job> fast = new FairQueue<>(QUEUE_MAX);

  @GuardedBy("lock")
  private final FairQueue<Job> slow = new FairQueue<>(QUEUE_MAX);

  /** Running, or queued in the executor. */
  @GuardedBy("lock")
  private int workers;

  @GuardedBy("lock")
  private int slowRunning;

  /** Over so many threads of a bounded executor, which may reject. */
  ReadPool(
      Supplier<MetaStore.Snapshot> store, Executor executor, int threads, LongSupplier nanoClock) {
    this.store = store;
    this.executor = executor;
    this.threads = threads;
    this.nanoClock = nanoClock;
  }

  /** A read that waits or runs. Confined to the thread that has taken it from a queue. */
  static final class Job {
    final Responder responder;
    private final Read read;
    private final long enteredNanos;
    private long startedNanos;
    private int pages;
    private boolean isSlow;
    private boolean hasSlowThread;

    Job(Read read, Responder responder, long enteredNanos) {
      this.read = read;
      this.responder = responder;
      this.enteredNanos = enteredNanos;
    }
  }

  /** Unwinds a slow read that has to wait for a thread. */
  private static final class Preempted extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /** Runs a read on a snapshot that is taken after this call; failures go to its responder. */
  void submit(Job job) {
    boolean isQueued;
    boolean needsWorker;
    lock.lock();
    try {
      isQueued = fast.offer(job.responder.connection(), job);
      needsWorker = isQueued && workers < threads;
      workers += needsWorker ? 1 : 0;
    } finally {
      lock.unlock();
    }
    if (needsWorker) {
      startWorker();
    } else if (!isQueued) {
      refuse(job);
    }
  }

  /** Keeps a client from timing out, and so from repeating its request, while reads advance. */
  void reportProgress(Responder responder) {
    responder.reportProgressWhile(pagesRead.watch());
  }

  void exportTo(Metrics metrics, String pool) {
    queueMetrics.export(metrics, pool, this::countQueued);
  }

  private int countQueued() {
    lock.lock();
    try {
      return fast.count() + slow.count();
    } finally {
      lock.unlock();
    }
  }

  private void startWorker() {
    try {
      executor.execute(this::work);
    } catch (RejectedExecutionException e) {
      retireWorker().forEach(this::refuse);
    }
  }

  /** Returns the reads that no worker is left for. */
  private List<Job> retireWorker() {
    lock.lock();
    try {
      if (--workers > 0) {
        return List.of();
      }
      List<Job> left = fast.drain();
      left.addAll(slow.drain());
      return left;
    } finally {
      lock.unlock();
    }
  }

  private void refuse(Job job) {
    queueMetrics.rejected();
    job.responder.fail(Errno.EAGAIN, "too many reads; try again");
  }

  private void work() {
    boolean isRetired = false;
    try {
      for (int i = 0; i < READS_PER_TURN && !isRetired; i++) {
        Job job = takeOrRetire();
        if (job == null) {
          isRetired = true;
        } else {
          run(job);
        }
      }
    } finally { // also after an Error, or the pool would have one worker less for ever
      if (!isRetired) {
        startWorker();
      }
    }
  }

  /** Slow reads that stay queued are left to the workers that run slow reads. */
  private @Nullable Job takeOrRetire() {
    lock.lock();
    try {
      Job job = slow.peek();
      job = job != null && claimSlowThread(job) ? slow.poll() : fast.poll();
      workers -= job == null ? 1 : 0;
      return job;
    } finally {
      lock.unlock();
    }
  }

  private void run(Job job) {
    queueMetrics.started(job.enteredNanos);
    boolean isPreempted = false;
    try (MetaStore.Snapshot snapshot = new PacedReader(store.get(), () -> afterPage(job))) {
      requireAwaited(job, job.enteredNanos);
      job.startedNanos = nanoClock.getAsLong();
      job.read.run(snapshot, job.responder);
    } catch (Preempted e) {
      isPreempted = true;
    } catch (FsException e) {
      job.responder.fail(e.errno(), e.detail());
    } catch (RuntimeException e) {
      LOG.error("a query failed on a broken invariant", e);
      job.responder.fail(Errno.EIO, "the server failed on this query: " + e);
    } finally {
      releaseSlowThread(job);
    }
    if (isPreempted && !postpone(job)) {
      refuse(job);
    }
  }

  private void afterPage(Job job) {
    pagesRead.advance();
    boolean isLong = nanoClock.getAsLong() - job.startedNanos > FAST_RUN_NANOS_MAX;
    if (!job.isSlow && (++job.pages == FAST_PAGES_MAX || isLong)) {
      job.isSlow = true;
      reportProgress(job.responder);
      if (!claimSlowThread(job)) {
        throw new Preempted();
      }
    }
    // Not since its arrival: in a long queue each read would be stopped just before its end.
    requireAwaited(job, job.startedNanos);
  }

  private void requireAwaited(Job job, long sinceNanos) {
    long nanosMax = job.isSlow ? SLOW_NANOS_MAX : FAST_NANOS_MAX;
    if (job.responder.isAbandoned() || nanoClock.getAsLong() - sinceNanos > nanosMax) {
      throw new FsException(Errno.EAGAIN, "the server is busy; try again");
    }
  }

  private boolean claimSlowThread(Job job) {
    lock.lock();
    try {
      job.hasSlowThread = slowRunning < Math.max(1, threads / 2);
      slowRunning += job.hasSlowThread ? 1 : 0;
      return job.hasSlowThread;
    } finally {
      lock.unlock();
    }
  }

  private void releaseSlowThread(Job job) {
    if (job.hasSlowThread) {
      lock.lock();
      try {
        slowRunning--;
      } finally {
        lock.unlock();
      }
    }
  }

  private boolean postpone(Job job) {
    lock.lock();
    try {
      return slow.offer(job.responder.connection(), job);
    } finally {
      lock.unlock();
    }
  }
}
