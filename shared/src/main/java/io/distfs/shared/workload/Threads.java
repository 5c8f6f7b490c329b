package io.distfs.shared.workload;

import io.distfs.shared.error.Reasons;
import io.distfs.shared.runtime.Futures;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Work split over threads. Stateless. */
public final class Threads {
  private Threads() {}

  /** What one of the threads does. */
  @FunctionalInterface
  public interface Part {
    void run(int thread) throws IOException;
  }

  /** Runs the part of each thread, numbered from 0; returns when all are done. */
  public static void runEach(int threads, Part part) throws IOException, InterruptedException {
    try (ExecutorService pool = Executors.newFixedThreadPool(threads)) {
      List<Future<?>> running = new ArrayList<>();
      for (int i = 0; i < threads; i++) {
        int thread = i;
        running.add(
            pool.submit(
                () -> {
                  part.run(thread);
                  return null;
                }));
      }
      try {
        for (Future<?> one : running) {
          await(one);
        }
      } finally {
        var _ = pool.shutdownNow(); // after a failure or an interrupt, the others stop early
      }
    }
  }

  /** Lets a loop of uninterruptible system calls stop. */
  static void checkInterrupt() throws InterruptedIOException {
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("interrupted");
    }
  }

  /** Waits for another thread's work, and reports any failure of it as an IOException. */
  static void await(Future<?> work) throws IOException, InterruptedException {
    Object _ = Futures.get(work, cause -> new IOException(Reasons.of(cause), cause));
  }
}
