package io.distfs.server.metadata;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.rules.row.MetaStore;
import io.distfs.server.raft.RaftEngine;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Futures;
import io.distfs.shared.runtime.Scheduler;
import io.distfs.shared.transport.NotLeaderException;
import io.distfs.shared.transport.Responder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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
 * Lets reads see the state only after a read barrier that began when they were here already: so
 * they are linearizable. One barrier is in flight, and all reads that queue meanwhile share the
 * next. Thread-safe; never blocks.
 */
public final class ReadGate {
  /** Most reads waiting; beyond it EAGAIN. */
  public static final int QUEUE_MAX = 16_384;

  /** Reads that share a snapshot of the store and run one after the other on a thread. */
  static final int GROUP_MAX = 16;

  /** After so long whoever asked has asked again, here or elsewhere. */
  private static final long AWAITED_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  private static final Logger LOG = LoggerFactory.getLogger(ReadGate.class);

  private final RaftEngine raft;
  private final Supplier<MetaStore.Snapshot> store;
  private final Executor pool;
  private final LongSupplier nanoClock;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private List<Item> queue = new ArrayList<>();

  @GuardedBy("lock")
  private boolean inFlight;

  private volatile long ledNanos;
  private volatile long spacingNanos;

  /** A gate whose reads run on a bounded pool, which may reject. */
  ReadGate(
      RaftEngine raft, Supplier<MetaStore.Snapshot> store, Executor pool, LongSupplier nanoClock) {
    this.raft = raft;
    this.store = store;
    this.pool = pool;
    this.nanoClock = nanoClock;
    this.ledNanos = nanoClock.getAsLong();
  }

  /** A read: answers its responder, or throws FsException. */
  @FunctionalInterface
  public interface Read {
    /** Reads from a snapshot and answers. */
    void run(MetaStore.Snapshot snapshot, Responder responder);
  }

  private record Item(Read read, Responder responder, long enteredNanos) {}

  /** Runs a read behind the next barrier; failures go to the responder. */
  public void enter(Read read, Responder responder) {
    boolean taken;
    lock.lock();
    try {
      taken = queue.size() < QUEUE_MAX;
      if (taken) {
        queue.add(new Item(read, responder, nanoClock.getAsLong()));
      }
    } finally {
      lock.unlock();
    }
    if (taken) {
      beginNext();
    } else {
      responder.fail(Errno.EAGAIN, QUEUE_MAX + " reads are waiting already; try again");
    }
  }

  /** Runs a read without a barrier: what it sees may be out of date, which it has to rule out. */
  public void bypass(Read read, Responder responder) {
    dispatch(List.of(new Item(read, responder, nanoClock.getAsLong())));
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
    Responder first;
    lock.lock();
    try {
      if (inFlight || queue.isEmpty()) {
        return;
      }
      first = queue.getFirst().responder();
      inFlight = true;
    } finally {
      lock.unlock();
    }
    long delayNanos = ledNanos + spacingNanos - nanoClock.getAsLong();
    if (delayNanos > 0) {
      first.afterWhile(delayNanos, this::begin);
    } else {
      begin();
    }
  }

  private void begin() {
    List<Item> items;
    lock.lock();
    try {
      items = queue;
      queue = new ArrayList<>();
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
    var _ = barrier.whenComplete((nothing, error) -> passed(items, begun, error));
  }

  private void passed(List<Item> items, long begunNanos, @Nullable Throwable error) {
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
      items.forEach(item -> fail(item.responder(), error));
    } else {
      for (int from = 0; from < items.size(); from += GROUP_MAX) {
        dispatch(items.subList(from, Math.min(items.size(), from + GROUP_MAX)));
      }
    }
    beginNext();
  }

  private void dispatch(List<Item> group) {
    try {
      pool.execute(() -> runGroup(group));
    } catch (RejectedExecutionException e) {
      group.forEach(item -> item.responder().fail(Errno.EAGAIN, "too many reads; try again"));
    }
  }

  private void runGroup(List<Item> group) {
    int done = 0;
    try (MetaStore.Snapshot snapshot = store.get()) {
      for (Item item : group) {
        done++;
        runOne(item, snapshot);
      }
    } catch (FsException e) {
      group.subList(done, group.size()).forEach(item -> fail(item.responder(), e));
    }
  }

  private void runOne(Item item, MetaStore.Snapshot snapshot) {
    if (nanoClock.getAsLong() - item.enteredNanos() > AWAITED_NANOS_MAX) {
      item.responder().fail(Errno.EAGAIN, "the server is busy; try again");
      return;
    }
    try {
      item.read().run(snapshot, item.responder());
    } catch (FsException e) {
      fail(item.responder(), e);
    } catch (RuntimeException e) {
      LOG.error("a query failed on a broken invariant", e);
      item.responder().fail(Errno.EIO, "the server failed on this query: " + e);
    }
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
