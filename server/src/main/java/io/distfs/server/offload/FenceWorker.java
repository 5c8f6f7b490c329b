package io.distfs.server.offload;

import io.distfs.server.task.TaskRunner;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.fs.StorageClass;
import io.distfs.shared.metrics.MeasuredPool;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.runtime.ThreadKind;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread of one {@link StoreFence}, and when it checks and records unasked. Thread-safe. */
final class FenceWorker implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FenceWorker.class);
  private static final int QUEUED_MAX = 64;

  /** A record takes three requests, and leaves a version behind in a versioned bucket. */
  private static final long RECORD_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** While objects are being written. */
  private static final long URGENT_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Only for the health code: every deletion checks by itself. */
  private static final long CHECK_PERIOD_NANOS = TimeUnit.MINUTES.toNanos(5);

  private static final long RETRY_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);
  private static final long RETRY_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

  final StoreFence fence;
  private final ChangeWatch changes;
  private final StorageClass.InStore store;
  private final ExecutorService thread;
  private final AtomicBoolean isTending = new AtomicBoolean();
  private volatile @Nullable Failing failing;

  /** Only the thread writes it. */
  private volatile @Nullable Verdict verdict;

  private record Failing(String cause, long firstNanos, long lastNanos) {}

  private record Verdict(@Nullable FsException failure, long nanos) {}

  FenceWorker(StoreFence fence, ChangeWatch changes, StorageClass.InStore store) {
    this.fence = fence;
    this.changes = changes;
    this.store = store;
    this.thread =
        new MeasuredPool(
            1,
            new ArrayBlockingQueue<>(QUEUED_MAX),
            Scheduler.current().threads(ThreadKind.DAEMON, "distfs-fence-" + store.name() + "-"));
  }

  <T> CompletableFuture<T> submit(Function<StoreFence, T> work) {
    try {
      return CompletableFuture.supplyAsync(() -> work.apply(fence), thread);
    } catch (RejectedExecutionException e) {
      return CompletableFuture.failedFuture(
          new FsException(Errno.EAGAIN, "too many requests wait for store " + store.name(), e));
    }
  }

  /**
   * Fails unless a check that ended at most so long ago has passed. Callers that wait together
   * share one, so that the timeouts of an outage do not add up. With such a check at hand it does
   * not queue behind a record, but still heeds what any later check has found.
   */
  CompletableFuture<Boolean> requireCurrent(long ageNanosMax) {
    long askedNanos = Scheduler.current().nanos();
    Verdict last = verdict;
    if (last != null
        && last.failure == null
        && askedNanos - last.nanos <= ageNanosMax
        && fence.cause() == null) {
      return CompletableFuture.completedFuture(true);
    }
    return submit(
        _ -> {
          Verdict known = verdict;
          if (known == null
              || askedNanos - known.nanos > (known.failure == null ? ageNanosMax : 0)) {
            known = check();
            verdict = known;
          }
          if (known.failure != null) {
            throw known.failure;
          }
          fence.requireNotBehind();
          return true;
        });
  }

  private Verdict check() {
    try {
      BucketProgress _ = fence.check();
      return new Verdict(null, Scheduler.current().nanos());
    } catch (FsException e) {
      return new Verdict(e, Scheduler.current().nanos());
    }
  }

  /** Begins what is due, on the leader. Does not block. */
  void tend() {
    if (isDue() && isTending.compareAndSet(false, true)) {
      var _ =
          submit(_ -> work())
              .whenComplete(
                  (_, error) -> {
                    note(error);
                    isTending.set(false);
                  });
    }
  }

  private boolean isDue() {
    long now = Scheduler.current().nanos();
    Failing failed = failing;
    if (failed != null) {
      return now - failed.lastNanos
          >= Math.clamp(failed.lastNanos - failed.firstNanos, RETRY_NANOS_MIN, RETRY_NANOS_MAX);
    }
    return isCheckDue() || isRecordDue() || fence.hasSuperseded();
  }

  private boolean isCheckDue() {
    StoreFence.Check check = fence.lastCheck();
    return check == null || Scheduler.current().nanos() - check.nanos() >= CHECK_PERIOD_NANOS;
  }

  private boolean isRecordDue() {
    long recorded = fence.recordedIndex();
    return changes.changeIndex() > recorded
        && fence.cause() == null
        && !fence.hasWrittenWithin(
            changes.storageIndex() > recorded ? URGENT_PERIOD_NANOS : RECORD_PERIOD_NANOS)
        && !fence.isReadOnly();
  }

  private boolean work() {
    if (fence.lastCheck() != null && isRecordDue()) {
      fence.advance();
    } else if (isCheckDue()) {
      BucketProgress _ = fence.check();
    }
    fence.deleteSuperseded();
    return true;
  }

  private void note(@Nullable Throwable error) {
    Failing before = failing;
    if (error == null) {
      failing = null;
      return;
    }
    Throwable failure = error.getCause() == null ? error : error.getCause();
    long now = Scheduler.current().nanos();
    failing = new Failing(Reasons.of(failure), before == null ? now : before.firstNanos, now);
    if (before == null) {
      LOG.warn(
          "cannot check or record the progress in store {}, will try again: {}",
          store.name(),
          Reasons.of(failure));
    }
  }

  /** Why checking or recording has been failing for a minute; else null. */
  @Nullable String problem() {
    Failing failed = failing;
    return failed == null || failed.lastNanos - failed.firstNanos < TaskRunner.PATIENCE.toNanos()
        ? null
        : "store %s does not record the progress of the metadata: %s"
            .formatted(store.name(), failed.cause);
  }

  /** Discards what holds for one term only. */
  void reset() {
    failing = null;
  }

  /** For a removed store. Queued work still runs, so that its callers return. */
  void retire() {
    thread.shutdown();
  }

  /** Does not wait for a store that hangs. */
  @Override
  public void close() {
    thread.shutdownNow();
  }
}
