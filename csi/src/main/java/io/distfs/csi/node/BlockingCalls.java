package io.distfs.csi.node;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.runtime.Futures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Runs calls on the mount, which block while it has no daemon, on a bounded pool. Thread-safe. */
final class BlockingCalls {
  /** A drain stops all pods of a node at once: by default up to 110. */
  private static final int THREADS_MAX = 128;

  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final ExecutorService pool =
      new ThreadPoolExecutor(
          0,
          THREADS_MAX,
          1,
          TimeUnit.MINUTES,
          new SynchronousQueue<>(),
          Thread.ofPlatform().daemon().name("distfs-node-", 1).factory());

  /** Throws an FsException after the limit; the call then goes on. */
  <T> T get(Supplier<T> call) {
    try {
      return Futures.join(
          CompletableFuture.supplyAsync(call, pool).orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS),
          BlockingCalls::translate);
    } catch (RejectedExecutionException e) {
      throw new FsException(
          Errno.EAGAIN, THREADS_MAX + " calls are waiting for the node's mount", e);
    }
  }

  private static RuntimeException translate(Throwable cause) {
    return cause instanceof TimeoutException
        ? new FsException(
            Errno.ETIMEDOUT,
            "the node's mount has not responded for %d s; check its pod and the servers"
                .formatted(LIMIT.toSeconds()),
            cause)
        : Futures.unchecked(cause);
  }

  /** As {@link #get}, without a result. */
  void run(Runnable call) {
    var _ =
        get(
            () -> {
              call.run();
              return call;
            });
  }
}
