package io.distfs.client.backup;

import io.distfs.client.call.Waiting;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs work in parallel, and hands the results to its owner's thread in the order of submission. A
 * failure is thrown there in its turn. Not thread-safe.
 */
final class Pipeline implements AutoCloseable {
  private final ExecutorService threads = Scheduler.current().newThreadPerTaskExecutor();
  private final Queue<Step> steps = new ArrayDeque<>();
  private final int stepsMax;
  private final long bytesMax;
  private long bytes;

  private record Step(long bytes, Runnable finish) {}

  Pipeline(int stepsMax, long bytesMax) {
    this.stepsMax = stepsMax;
    this.bytesMax = bytesMax;
  }

  /** For requests to the store. */
  Pipeline() {
    this(BackupBucket.PARALLEL_MAX, 0);
  }

  /**
   * First finishes earlier steps until this one, which holds so many bytes, is within the limits.
   */
  <T> void submit(long heldBytes, Supplier<T> work, Consumer<T> then) {
    admit(heldBytes);
    CompletableFuture<T> result = CompletableFuture.supplyAsync(work, threads);
    steps.add(new Step(heldBytes, () -> then.accept(Waiting.onTransfer(result))));
  }

  void run(long heldBytes, Runnable work) {
    submit(
        heldBytes,
        () -> {
          work.run();
          return true;
        },
        _ -> {});
  }

  /** Queues a step that has no parallel part. */
  void then(Runnable step) {
    admit(0);
    steps.add(new Step(0, step));
  }

  void drain() {
    while (!steps.isEmpty()) {
      finishOldest();
    }
  }

  private void admit(long more) {
    while (!steps.isEmpty() && (steps.size() >= stepsMax || bytes + more > bytesMax)) {
      finishOldest();
    }
    bytes += more;
  }

  private void finishOldest() {
    Step oldest = steps.remove();
    bytes -= oldest.bytes();
    oldest.finish().run();
  }

  /** Abandons what is not drained. */
  @Override
  public void close() {
    threads.shutdown();
  }
}
