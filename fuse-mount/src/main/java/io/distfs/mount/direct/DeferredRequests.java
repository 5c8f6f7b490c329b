package io.distfs.mount.direct;

import io.distfs.client.call.Background;
import io.distfs.client.trace.CallTrace;
import io.distfs.mount.adapter.KilledCallers;
import io.distfs.mount.pagecache.IoRequest;
import java.lang.foreign.Arena;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reads that wait for blocks without a thread. Each keeps the memory in which it was received,
 * and its worker goes on with other memory. Thread-safe.
 */
final class DeferredRequests {
  private static final Logger LOG = LoggerFactory.getLogger(DeferredRequests.class);

  /** Each takes 2 MiB. Further reads keep their workers. */
  static final int REQUESTS_MAX = 64;

  private final Semaphore permits = new Semaphore(REQUESTS_MAX);

  /** The last one used comes first: its memory is in the processor's cache. */
  private final Deque<Context> idle = new ConcurrentLinkedDeque<>();

  private final Background background = new Background();
  private final Function<Arena, Exchange> exchanges;
  private final KilledCallers killed;
  private final BiConsumer<Exchange, Runnable> guard;

  /** What one request needs from its arrival to its response. One thread at a time uses it. */
  final class Context implements AutoCloseable {
    private final Arena arena = Arena.ofShared();
    final Exchange exchange;
    final KilledCallers.Slot slot;

    private Context() {
      try {
        exchange = exchanges.apply(arena);
      } catch (OutOfMemoryError e) {
        arena.close();
        throw e;
      }
      slot = killed.slot();
    }

    @Override
    public void close() {
      killed.remove(slot);
      exchange.close();
      arena.close();
    }
  }

  /** The guard runs a step of a request, and responds if that throws. */
  DeferredRequests(
      Function<Arena, Exchange> exchanges,
      KilledCallers killed,
      BiConsumer<Exchange, Runnable> guard) {
    this.exchanges = exchanges;
    this.killed = killed;
    this.guard = guard;
  }

  /** Throws OutOfMemoryError if there is no memory for it. */
  Context newContext() {
    return new Context();
  }

  /** A context in place of one that is then passed to {@link #defer}; null if none can be had. */
  @Nullable Context acquireReplacement() {
    if (!permits.tryAcquire()) {
      return null;
    }
    try {
      Context kept = idle.pollFirst();
      return kept != null ? kept : newContext();
    } catch (OutOfMemoryError e) {
      permits.release();
      LOG.warn("no memory for one more read, so its worker waits: {}", e.getMessage());
      return null;
    }
  }

  /** Takes over the request that the calling thread serves. */
  IoRequest.Deferral defer(Context context) {
    CallTrace.waiting();
    Executor traced = CallTrace.handOff();
    return (rest, mayBlock) -> {
      if (!mayBlock) {
        finish(context, traced, rest);
        return;
      }
      background.execute(
          () -> {
            context.slot.bindToThread();
            finish(context, traced, rest);
          });
    };
  }

  private void finish(Context context, Executor traced, Runnable rest) {
    try {
      traced.execute(() -> guard.accept(context.exchange, rest));
    } finally {
      context.slot.end();
      idle.addFirst(context);
      permits.release();
    }
  }

  /** Frees the memory that no request uses. */
  void trim() {
    for (Context unused = idle.pollLast(); unused != null; unused = idle.pollLast()) {
      unused.close();
    }
  }

  boolean isIdle() {
    return permits.availablePermits() == REQUESTS_MAX;
  }

  /** After the last worker has stopped reading: returns when no thread will respond any more. */
  void awaitIdle() {
    permits.acquireUninterruptibly(REQUESTS_MAX);
    permits.release(REQUESTS_MAX);
    background.close();
    trim();
  }
}
