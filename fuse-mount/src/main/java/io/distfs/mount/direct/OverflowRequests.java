package io.distfs.mount.direct;

import io.distfs.client.call.BeforeWait;
import io.distfs.mount.adapter.KilledCallers;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves requests on virtual threads while all other workers wait, so that the last one keeps
 * reading the device. It reads the next request only when this one has ended or waits, which is the
 * order that {@link Leadership} gives. Thread-safe.
 */
final class OverflowRequests {
  private static final Logger LOG = LoggerFactory.getLogger(OverflowRequests.class);

  /** Twice the most that the kernel's readahead can occupy. */
  private static final int REQUESTS_MAX = 8192;

  private final Semaphore permits = new Semaphore(REQUESTS_MAX);
  private final OverflowMemory memory = new OverflowMemory();
  private final KilledCallers killed;
  private final BiConsumer<Exchange, KilledCallers.Slot> service;

  /** The service responds to a request, and throws nothing. */
  OverflowRequests(KilledCallers killed, BiConsumer<Exchange, KilledCallers.Slot> service) {
    this.killed = killed;
    this.service = service;
  }

  /** Takes over the worker's request; false if a limit is reached, and the worker must serve it. */
  boolean tryServe(Exchange original) {
    if (!permits.tryAcquire()) {
      LOG.warn("{} calls are waiting; further calls queue in the kernel", REQUESTS_MAX);
      return false;
    }
    CompletableFuture<Boolean> taken = new CompletableFuture<>();
    try {
      MemorySegment request = original.lend();
      Thread _ =
          Thread.ofVirtual().name("fuse-overflow").start(() -> run(original, request, taken));
    } catch (RuntimeException | Error e) {
      permits.release();
      LOG.warn("a request cannot leave its worker; further calls may queue in the kernel", e);
      return false;
    }
    return taken.join();
  }

  /** The request is the worker's memory, and valid until {@code taken} is complete. */
  private void run(Exchange original, MemorySegment request, CompletableFuture<Boolean> taken) {
    boolean hasBegun = false;
    try (Arena arena = Arena.ofConfined()) {
      Exchange copy =
          original.over(
              memory.copy(request, arena),
              OverflowMemory.sparse(Exchange.RESPONSE_BYTES, arena),
              arena);
      BeforeWait.run(() -> taken.complete(true));
      KilledCallers.Slot slot = killed.slot();
      try {
        hasBegun = true;
        service.accept(copy, slot);
      } finally {
        killed.remove(slot);
      }
    } catch (IOException e) {
      LOG.warn("no space for a waiting call; further calls queue in the kernel: {}", e.toString());
    } catch (RuntimeException | Error e) { // the top of a thread
      LOG.error("a request on a virtual thread failed unexpectedly", e);
    } finally {
      permits.release();
      taken.complete(hasBegun);
    }
  }

  boolean isIdle() {
    return permits.availablePermits() == REQUESTS_MAX;
  }

  /** After the last worker has stopped reading: returns when no thread will respond any more. */
  void awaitIdle() {
    permits.acquireUninterruptibly(REQUESTS_MAX);
    permits.release(REQUESTS_MAX);
  }
}
