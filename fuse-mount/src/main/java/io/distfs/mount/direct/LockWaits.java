package io.distfs.mount.direct;

import io.distfs.client.trace.CallTrace;
import io.distfs.mount.adapter.KilledCallers;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Callers that ask for a lock, each on a virtual thread, which an interrupt of its request ends.
 * They may wait as long as the lock's holder likes, and one that is granted makes the kernel drop
 * pages, for which it may first want an answer to a read: the workers must stay free for both. Only
 * a few non-blocking requests stay on their workers. Thread-safe.
 */
final class LockWaits {
  private static final Logger LOG = LoggerFactory.getLogger(LockWaits.class);

  /** Greatest number of callers waiting on one mount. */
  static final int WAITS_MAX = 4096;

  /** Few enough that these cannot occupy all workers, and so wait for a read that none serves. */
  private static final int ON_WORKERS_MAX = 4;

  /** Longer than any call to a server takes. */
  private static final Duration END_MAX = Duration.ofSeconds(60);

  private final ShortReplies replies;
  private final KilledCallers killed;
  private final ConcurrentMap<Long, Waiter> waiting = new ConcurrentHashMap<>();
  private final Semaphore workerPermits = new Semaphore(ON_WORKERS_MAX);

  /** Incomplete while the waits are withdrawn. */
  private volatile CompletableFuture<Void> resumption = CompletableFuture.completedFuture(null);

  private final class Waiter {
    final Thread thread;
    volatile boolean isCancelled;
    volatile CompletableFuture<Void> awaited = CompletableFuture.completedFuture(null);

    Waiter(long unique, KilledCallers.Slot slot, Wish wish) {
      thread =
          Thread.ofVirtual()
              .name("lock-" + unique)
              .unstarted(CallTrace.handOff(() -> run(this, unique, slot, wish)));
    }

    void cancel() {
      isCancelled = true;
      thread.interrupt();
    }

    /** After an interrupt: whether it was only a withdrawal, which is over now. */
    boolean resumes() {
      if (!isCancelled) {
        CompletableFuture<Void> next = resumption;
        awaited = next;
        next.join();
        boolean _ = Thread.interrupted();
      }
      return !isCancelled;
    }
  }

  LockWaits(ShortReplies replies, KilledCallers killed) {
    this.replies = replies;
    this.killed = killed;
  }

  /** What a caller asks for. */
  interface Wish {
    /** Ends with the lock granted, or with an exception: EINTR for an interrupt. */
    void lock();

    /** The lock was granted, and its caller is gone: nobody else would ever give it up. */
    void giveBack();
  }

  /**
   * Serves a request that does not wait for other holders on the calling worker: under a
   * delegation, a change of threads costs more than the lock. False, with nothing done, if enough
   * workers are doing so.
   */
  boolean tryOnWorker(long unique, Wish wish) {
    if (!workerPermits.tryAcquire()) {
      return false;
    }
    try {
      answer(unique, lock(wish), wish);
      return true;
    } finally {
      workerPermits.release();
    }
  }

  /**
   * Has a lock taken, and the request answered.
   *
   * @param pid the caller
   * @throws FsException ENOLCK if too many wait already
   */
  void begin(long unique, int pid, Wish wish) {
    if (waiting.size() >= WAITS_MAX) {
      throw new FsException(
          Errno.ENOLCK, "more than " + WAITS_MAX + " callers wait for locks on this mount");
    }
    KilledCallers.Slot slot = killed.slot();
    slot.begin(unique, pid, KilledCallers.Asks.ELSE);
    Waiter waiter = new Waiter(unique, slot, wish);
    waiting.put(unique, waiter);
    boolean started = false;
    try {
      waiter.thread.start();
      started = true;
    } finally {
      if (!started) {
        waiting.remove(unique);
        killed.remove(slot);
      }
    }
  }

  /** The caller of a request got a signal; if it waits here for its turn, it ends now. */
  void interrupt(long unique) {
    Waiter waiter = waiting.get(unique);
    if (waiter != null) {
      waiter.cancel();
    }
  }

  /**
   * Has the waits leave the leader's queue without a response. Returns whether all have, or have
   * ended.
   */
  boolean withdraw() {
    if (resumption.isDone()) {
      resumption = new CompletableFuture<>();
      waiting.values().forEach(waiter -> waiter.thread.interrupt());
    }
    return waiting.values().stream().allMatch(waiter -> !waiter.awaited.isDone());
  }

  /** The withdrawn waits queue again. */
  void resume() {
    resumption.complete(null);
  }

  /**
   * Ends all waits, as the filesystem is unmounted, and returns when the last one is answered: the
   * device must not be closed before.
   */
  void endAll() {
    for (Waiter waiter : waiting.values()) {
      waiter.cancel();
      Thread thread = waiter.thread;
      try {
        if (!thread.join(END_MAX)) {
          LOG.warn("{} has not ended after {} s", thread.getName(), END_MAX.toSeconds());
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }

  private void run(Waiter waiter, long unique, KilledCallers.Slot slot, Wish wish) {
    slot.bindToThread();
    Errno errno = Errno.EIO;
    try {
      do {
        errno = lock(wish);
      } while (errno == Errno.EINTR && waiter.resumes());
    } finally {
      killed.remove(slot);
      answer(unique, errno, wish);
      waiting.remove(unique);
    }
  }

  private static Errno lock(Wish wish) {
    try {
      wish.lock();
      return Errno.OK;
    } catch (FsException e) {
      LOG.debug("setlk: {}", e.getMessage());
      return e.errno();
    } catch (RuntimeException | Error e) {
      LOG.error("taking a lock failed unexpectedly; the caller gets EIO", e);
      return Errno.EIO;
    }
  }

  private void answer(long unique, Errno errno, Wish wish) {
    boolean taken = replies.send(unique, errno);
    if (!taken && errno == Errno.OK) {
      try {
        wish.giveBack();
      } catch (FsException e) {
        LOG.warn(
            "the lock of a killed caller is held until its file is closed: {}", e.getMessage());
      }
    }
  }
}
