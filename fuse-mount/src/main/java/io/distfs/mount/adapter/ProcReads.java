package io.distfs.mount.adapter;

import io.distfs.client.call.Waiting;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads of /proc that may wait for another process, on threads of their own. Thread-safe.
 *
 * <p>A process in execve(2) closes its files under {@code exec_update_lock}, and a close can wait
 * for this daemon. Depending on the kernel, that lock also guards {@code stat}, {@code wchan},
 * {@code syscall}, {@code fdinfo} and the links, such as {@code cwd} and those in {@code ns}. Such
 * a read cannot be interrupted. {@code status}, {@code schedstat}, {@code comm} and the ID maps
 * take no lock that a process holds while it waits, and are read directly.
 */
public final class ProcReads {
  private static final Logger LOG = LoggerFactory.getLogger(ProcReads.class);

  /** Twice the workers, each of which may be reading. */
  static final int THREADS_MAX = 128;

  private static final long IDLE_SECONDS = 60;

  private static final Executor THREADS =
      new ThreadPoolExecutor(
          0,
          THREADS_MAX,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          work ->
              Thread.ofPlatform()
                  .daemon()
                  .name("proc-reader")
                  .unstarted(
                      () -> {
                        RequestPriority.takeForThread(); // a worker waits for it
                        work.run();
                      }));

  /** The reads that have outlasted their limit, so that one process does not take all threads. */
  private static final Map<Path, CompletableFuture<?>> OVERDUE = new ConcurrentHashMap<>();

  private ProcReads() {}

  /**
   * Returns the result of a read, or the fallback if there is none within the limit.
   *
   * @param subject what is read; no other read of it begins while one is overdue
   */
  public static <T> T within(Duration limit, Path subject, Supplier<T> read, T fallback) {
    if (OVERDUE.containsKey(subject)) {
      return fallback;
    }
    CompletableFuture<T> result;
    try {
      result = CompletableFuture.supplyAsync(read, THREADS);
    } catch (RejectedExecutionException _) {
      LOG.debug("{} is not read: {} reads of /proc are blocked", subject, THREADS_MAX);
      return fallback;
    }
    try {
      return Waiting.on(result, limit, subject.toString());
    } catch (FsException e) {
      if (e.errno() != Errno.ETIMEDOUT) {
        throw e;
      }
      LOG.debug("{}", e.getMessage());
      OVERDUE.put(subject, result);
      var _ = result.whenComplete((_, _) -> OVERDUE.remove(subject, result));
      return fallback;
    }
  }
}
