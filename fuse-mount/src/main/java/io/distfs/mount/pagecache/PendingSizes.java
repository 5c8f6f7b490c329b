package io.distfs.mount.pagecache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.call.Waiting;
import io.distfs.mount.pagecache.PageCallers.Progress;
import io.distfs.mount.pagecache.PageCallers.State;
import io.distfs.shared.cache.LruMap;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The threads that may still be applying a size of one file, which must not grow meanwhile.
 * Thread-safe.
 *
 * <p>A thread that receives a new size stores it, zeroes the last page from there on, and then
 * invalidates all pages ({@code fuse_change_attributes}). No lock spans these steps, and the second
 * waits for any read of that page. If the size has grown by then, the thread zeroes data that
 * others are reading. Likewise a reader takes its page before the size ({@code filemap_read}), and
 * would copy the padding of a short response.
 *
 * <p>FUSE does not tell when the thread is done. Its next attributes or change prove it, and so
 * does its {@link Progress}.
 */
final class PendingSizes {
  private static final int THREADS_MAX = 256;

  /** Longer than a read that holds a page waits for a lease. */
  private static final Duration ATTRIBUTES_DELAY_MAX = Duration.ofSeconds(3);

  /** Short, because a write may hold a page that a recall waits for. */
  private static final Duration CHANGE_DELAY_MAX = Duration.ofMillis(300);

  private final IntFunction<Progress> progress;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final Map<Integer, Caller> callers = new LruMap<>(THREADS_MAX, LruMap.Use.INSERTION);

  private final Set<Read> reads = ConcurrentHashMap.newKeySet();
  private volatile long readEndNanos = CachedFile.now() - ShortReads.ENTRY_NANOS;

  private record Read(CompletableFuture<Void> end) {}

  private static final class Caller {
    final int thread;
    final long size;
    final long addedNanos = CachedFile.now();
    volatile @Nullable Progress firstSeen;

    Caller(int thread, long size) {
      this.thread = thread;
      this.size = size;
    }
  }

  PendingSizes(IntFunction<Progress> progress) {
    this.progress = progress;
  }

  /** A response is about to carry this size. Thread 0 stands for all that are invisible. */
  void add(int thread, long size) {
    lock.lock();
    try {
      Caller earlier = callers.remove(thread);
      callers.put(
          thread, new Caller(thread, earlier == null ? size : Math.min(size, earlier.size)));
    } finally {
      lock.unlock();
    }
  }

  /** A read has pages locked until its response. Returns what ends it. */
  Runnable beginRead() {
    Read own = new Read(new CompletableFuture<>());
    reads.add(own);
    return () -> {
      readEndNanos = CachedFile.now();
      reads.remove(own);
      own.end.complete(null);
    };
  }

  /** Waits until this thread may receive this size. */
  void awaitBeforeAttributes(int thread, long size) {
    returned(thread);
    // Later callers do not count: of two overlapping requests, the kernel accepts only one size.
    List<Caller> earlier = below(size);
    if (earlier.isEmpty()) {
      return;
    }
    if (await(earlier, ShortReads.SETTLE_NANOS, ATTRIBUTES_DELAY_MAX).contains(State.UNKNOWN)) {
      awaitReads();
      earlier.stream().filter(caller -> inspect(caller) == State.UNKNOWN).forEach(this::remove);
    }
  }

  /** Waits until this thread may extend the file. */
  void awaitBeforeChange(int thread) {
    returned(thread);
    Set<State> _ = await(below(Long.MAX_VALUE), ShortReads.ENTRY_NANOS, CHANGE_DELAY_MAX);
  }

  /** Whether another thread is seen that may be applying a smaller size. Does not wait. */
  boolean isAnyBelow(int thread, long size) {
    return below(size).stream()
        .filter(caller -> caller.thread != thread)
        .map(this::inspect)
        .anyMatch(state -> state == State.RUNNABLE || state == State.BLOCKED);
  }

  /**
   * Returns the states seen last.
   *
   * @param blockedNanos the limit for a thread that no read blocks: it may wait for this request
   */
  private Set<State> await(List<Caller> earlier, long blockedNanos, Duration limit) {
    long begun = CachedFile.now();
    long busy = begun;
    while (true) {
      Set<State> states = EnumSet.noneOf(State.class);
      earlier.forEach(caller -> states.add(inspect(caller)));
      long now = CachedFile.now();
      boolean isBlocked = states.contains(State.BLOCKED);
      if (states.contains(State.RUNNABLE) || (isBlocked && !reads.isEmpty())) {
        busy = now;
      } else if (!isBlocked) {
        return states;
      }
      if (now - busy >= blockedNanos || now - begun >= limit.toNanos()) {
        earlier.forEach(this::remove); // or every later request would wait as long
        return states;
      }
      Waiting.pause(CachedFile.TURN_PAUSE);
    }
  }

  /** A thread that cannot be inspected gets a moment after the reads that may block it. */
  private void awaitReads() {
    Waiting.upTo(
        CompletableFuture.allOf(reads.stream().map(Read::end).toArray(CompletableFuture<?>[]::new)),
        ATTRIBUTES_DELAY_MAX);
    long leftNanos = readEndNanos + ShortReads.ENTRY_NANOS - CachedFile.now();
    if (leftNanos > 0) {
      Waiting.pause(Duration.ofNanos(leftNanos));
    }
  }

  /** IDLE for a caller that is done. */
  private State inspect(Caller caller) {
    if (!isListed(caller)) {
      return State.IDLE;
    }
    Progress now = progress.apply(caller.thread);
    Progress first = caller.firstSeen;
    if (first == null) {
      caller.firstSeen = now;
    } else if (now.hasRunSince(first)) {
      remove(caller);
      return State.IDLE;
    }
    // A recent caller may be idle because its response is not sent yet.
    if (now.state() == State.IDLE
        && CachedFile.now() - caller.addedNanos > ShortReads.SETTLE_NANOS) {
      remove(caller);
    }
    return now.state();
  }

  private List<Caller> below(long size) {
    lock.lock();
    try {
      return callers.values().stream().filter(caller -> caller.size < size).toList();
    } finally {
      lock.unlock();
    }
  }

  /** Also if {@link #add} has merged it into a later entry. */
  private boolean isListed(Caller caller) {
    lock.lock();
    try {
      Caller listed = callers.get(caller.thread);
      return listed != null && listed.size <= caller.size;
    } finally {
      lock.unlock();
    }
  }

  private void remove(Caller caller) {
    lock.lock();
    try {
      callers.remove(caller.thread, caller);
    } finally {
      lock.unlock();
    }
  }

  private void returned(int thread) {
    lock.lock();
    try {
      if (thread != 0) {
        callers.remove(thread);
      }
    } finally {
      lock.unlock();
    }
  }
}
