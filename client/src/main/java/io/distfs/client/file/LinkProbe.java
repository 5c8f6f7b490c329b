package io.distfs.client.file;

import io.distfs.client.call.Waiting;
import io.distfs.shared.message.Query;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Tells a link that is down from a slow one: no upload moves, and a small request gets no response.
 * Thread-safe.
 */
final class LinkProbe {
  /** Servers report the progress of an upload every 100 ms. */
  private static final Duration STALL = Duration.ofMillis(150);

  /** Longer than a round trip with one retransmission; well below the age that blocks writers. */
  private static final Duration RESPONSE_LIMIT = Duration.ofMillis(600);

  private final ReentrantLock lock = Scheduler.current().newLock();
  private final FileParts parts;
  private volatile Probe last =
      new Probe(CompletableFuture.completedFuture(null), CompletableFuture.completedFuture(null));

  private record Probe(CompletableFuture<?> response, CompletableFuture<Void> timeout) {}

  LinkProbe(FileParts parts) {
    this.parts = parts;
  }

  boolean isDown() {
    Probe probe = last;
    return !probe.response.isDone()
        && probe.timeout.isDone()
        && !parts.metadata().uplink().hasMovedWithin(RESPONSE_LIMIT);
  }

  /** Waits briefly for an upload, and probes if it stalls. Returns {@link #isDown}. */
  boolean isDownDuring(CompletableFuture<Void> upload) {
    awaitEither(upload, after(STALL));
    if (!upload.isDone() && !parts.metadata().uplink().hasMovedWithin(STALL)) {
      awaitEither(upload, probe().timeout);
    }
    return isDown();
  }

  private Probe probe() {
    lock.lock();
    try {
      if (last.response.isDone()) {
        last =
            new Probe(
                CompletableFuture.supplyAsync(
                    () -> parts.metadata().queryPatiently(new Query.StatFilesystem()),
                    parts.background()),
                after(RESPONSE_LIMIT));
      }
      return last;
    } finally {
      lock.unlock();
    }
  }

  private static CompletableFuture<Void> after(Duration delay) {
    return Scheduler.current().completeOnTimeout(new CompletableFuture<Void>(), null, delay);
  }

  private static void awaitEither(CompletableFuture<Void> one, CompletableFuture<Void> other) {
    Waiting.until(one.runAfterEither(other, () -> {}));
  }
}
