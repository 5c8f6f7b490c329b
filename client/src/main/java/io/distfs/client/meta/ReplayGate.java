package io.distfs.client.meta;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.call.Cancellation;
import io.distfs.client.call.HeldSync;
import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.client.clock.Deadline;
import io.distfs.client.trace.CallTrace;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.inspect.WaitReason;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Internal: holds a client's calls back while the journal is replayed. They would miss changes that
 * were acknowledged, or overtake them. Thread-safe.
 */
public final class ReplayGate {
  private static final Duration ROUND = Duration.ofMillis(200);

  private final ClientClock clock;
  private final Duration deadline;
  private final AtomicLong progress = new AtomicLong();
  private final AtomicLong closings = new AtomicLong();
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private int replays;

  private volatile CompletableFuture<Void> opened = CompletableFuture.completedFuture(null);

  ReplayGate(ClientClock clock, Duration deadline) {
    this.clock = clock;
    this.deadline = deadline;
  }

  /** A replay is due; ends with {@link #open}. */
  void close() {
    lock.lock();
    try {
      if (replays++ == 0) {
        opened = new CompletableFuture<>();
      }
      closings.incrementAndGet();
    } finally {
      lock.unlock();
    }
  }

  void open() {
    CompletableFuture<Void> last;
    lock.lock();
    try {
      last = --replays == 0 ? opened : null;
    } finally {
      lock.unlock();
    }
    if (last != null) {
      last.complete(null);
    }
  }

  public boolean isOpen() {
    return opened.isDone();
  }

  /** The replay has had a response, so those who wait for it go on waiting. */
  public void noteProgress() {
    progress.incrementAndGet();
  }

  /** Returns when no replay is due. ETIMEDOUT after an operation's deadline without progress. */
  public void await() {
    if (!opensWithin(HeldSync.limited(deadline))) {
      throw new FsException(
          Errno.ETIMEDOUT, "earlier changes have yet to be sent, and the servers do not respond");
    }
  }

  /** As {@link #await}, with another limit; false if that has passed. */
  public boolean opensWithin(Duration limit) {
    while (!isOpen()) {
      CallTrace.expect(WaitReason.COMMIT);
      long seen = progress.get();
      Deadline end = Deadline.in(clock, limit);
      while (!Waiting.endsWithin(opened, end.leftAtMost(ROUND)) && progress.get() == seen) {
        Cancellation.check();
        if (end.passed()) {
          return false;
        }
      }
    }
    return true;
  }

  /** Runs a query, and again if a replay has become due meanwhile: it may have missed that. */
  <T> T query(Supplier<T> query) {
    while (true) {
      long before = closings.get();
      await();
      try {
        T answer = query.get();
        if (closings.get() == before) {
          return answer;
        }
      } catch (FsException e) {
        if (closings.get() == before) {
          throw e;
        }
      }
    }
  }
}
