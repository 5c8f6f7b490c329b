package io.distfs.mount.pagecache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.call.Waiting;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The reads of one file that the kernel might not repeat. They cannot be refused, so nothing may
 * overtake them: see {@link ShortReads}. Attributes and locks wait for them, and so does a recall,
 * which lends them its lease. Thread-safe.
 */
final class ShieldedReads {
  /** Longer than a read usually waits for a lease. */
  private static final Duration READ_MAX = Duration.ofSeconds(1);

  /** Another mount's change waits so long for a slow read. */
  private static final Duration INVALIDATION_DELAY_MAX = Duration.ofNanos(ShortReads.SETTLE_NANOS);

  /** Each served read costs a recall another invalidation, which may meet the next read. */
  private static final int ROUNDS_MAX = 3;

  private final Set<Read> reads = ConcurrentHashMap.newKeySet();
  private final ReentrantLock lock = Scheduler.current().newLock();

  /** Of the recalls that lend their lease. */
  @GuardedBy("lock")
  private final List<Round> rounds = new ArrayList<>();

  private record Read(long offset, CompletableFuture<Void> over) {}

  private static final class Round {
    final long begunNanos = CachedFile.now();
    boolean hasServed;
  }

  /** A read of the page at this offset has begun. Returns what ends it, after its response. */
  Runnable begin(long offset) {
    Read page = new Read(offset, new CompletableFuture<>());
    reads.add(page);
    return () -> {
      reads.remove(page);
      page.over.complete(null);
    };
  }

  boolean isEmpty() {
    return reads.isEmpty();
  }

  /**
   * Waits for the reads within a size. A caller that takes it would wait for their pages anyway.
   */
  void awaitWithin(long size) {
    await(size, READ_MAX);
  }

  /**
   * An invalidation overtakes the reads in flight at once, even if it then waits for their pages.
   */
  void awaitBeforeInvalidation() {
    await(PageSet.END, INVALIDATION_DELAY_MAX);
  }

  private void await(long size, Duration limit) {
    CompletableFuture<?>[] ends =
        reads.stream()
            .filter(read -> read.offset < size)
            .map(Read::over)
            .toArray(CompletableFuture<?>[]::new);
    Waiting.upTo(CompletableFuture.allOf(ends), limit);
  }

  /** Runs a recall's invalidation of all pages, and repeats it if a read was served meanwhile. */
  void recall(Runnable invalidation) {
    for (int number = 1; number < ROUNDS_MAX; number++) {
      finishReads();
      if (!lendLeaseDuring(invalidation)) {
        return;
      }
    }
    finishReads();
    invalidation.run();
  }

  /** The caller's invalidation removes what they get. */
  private void finishReads() {
    if (!isEmpty()) {
      boolean _ = lendLeaseDuring(this::awaitBeforeInvalidation);
    }
  }

  /** Returns whether a read has borrowed it. */
  private boolean lendLeaseDuring(Runnable step) {
    Round own = new Round();
    begin(own);
    boolean hasServed;
    try {
      step.run();
    } finally {
      hasServed = end(own);
    }
    return hasServed;
  }

  private void begin(Round own) {
    lock.lock();
    try {
      rounds.add(own);
    } finally {
      lock.unlock();
    }
  }

  private boolean end(Round own) {
    lock.lock();
    try {
      rounds.remove(own);
      return own.hasServed;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Whether bytes that were read since then may be cached without a lease. The file cannot change
   * before the recall ends, and that now takes another invalidation.
   */
  boolean borrowLease(long sinceNanos) {
    lock.lock();
    try {
      if (rounds.stream().noneMatch(round -> sinceNanos - round.begunNanos >= 0)) {
        return false;
      }
      rounds.forEach(round -> round.hasServed = true);
      return true;
    } finally {
      lock.unlock();
    }
  }
}
