package io.distfs.mount.adapter;

import io.distfs.client.call.Waiting;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.proc.BlockingFiles;
import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads {@link BlockingFiles} on threads of their own, because the process may be waiting for this
 * daemon. Thread-safe.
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
  private static final Map<ProcessFiles, CompletableFuture<?>> OVERDUE = new ConcurrentHashMap<>();

  /** What to read of a process. */
  public interface Read<T> {
    T from(BlockingFiles files) throws IOException;
  }

  private ProcReads() {}

  /**
   * Returns the result of a read, or the fallback if it fails or does not end within the limit.
   *
   * @param subject no other read of it begins while one is overdue
   */
  public static <T> T within(Duration limit, ProcessFiles subject, Read<T> read, T fallback) {
    if (OVERDUE.containsKey(subject)) {
      return fallback;
    }
    CompletableFuture<T> result;
    try {
      result = CompletableFuture.supplyAsync(() -> readNow(subject, read, fallback), THREADS);
    } catch (RejectedExecutionException _) {
      LOG.debug("{} is not read: {} reads of /proc are blocked", subject.directory(), THREADS_MAX);
      return fallback;
    }
    try {
      return Waiting.on(result, limit, subject.directory().toString());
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

  private static <T> T readNow(ProcessFiles subject, Read<T> read, T fallback) {
    try {
      return read.from(subject.blocking());
    } catch (IOException e) {
      LOG.debug("{} cannot be inspected: {}", subject.directory(), e.toString());
      return fallback;
    }
  }
}
