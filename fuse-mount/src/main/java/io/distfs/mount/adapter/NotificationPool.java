package io.distfs.mount.adapter;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Bounded pools for notifications to the kernel. One that invalidates pages blocks while any of
 * them is locked, so a pool reuses an idle thread, else grows, and queues only at its limit.
 */
public final class NotificationPool {
  /** Twice the workers, each of which can keep pages locked. */
  static final int THREADS_MAX = 128;

  static final int QUEUED_MAX = 4096;
  private static final long IDLE_SECONDS = 60;

  private NotificationPool() {}

  /**
   * A new pool. Submitting throws ETIMEDOUT if its queue is full, and RejectedExecutionException
   * only after shutdown.
   */
  public static ExecutorService create(String name) {
    return new ThreadPoolExecutor(
        1, // a queued task always has a thread left to take it
        THREADS_MAX,
        IDLE_SECONDS,
        TimeUnit.SECONDS,
        new HandOffQueue(),
        Thread.ofPlatform().daemon().name(name).factory(),
        NotificationPool::enqueue);
  }

  private static void enqueue(Runnable task, ThreadPoolExecutor pool) {
    if (pool.isShutdown()) {
      throw new RejectedExecutionException("the mount has ended");
    }
    if (pool.getQueue().size() >= QUEUED_MAX) {
      throw new FsException(Errno.ETIMEDOUT, QUEUED_MAX + " notifications wait for the kernel");
    }
    pool.getQueue().add(task);
  }

  /** Accepts an offer only for an idle thread, because the executor grows only when one fails. */
  private static final class HandOffQueue extends LinkedTransferQueue<Runnable> {
    private static final long serialVersionUID = 1L;

    @Override
    public boolean offer(Runnable task) {
      return tryTransfer(task);
    }
  }
}
