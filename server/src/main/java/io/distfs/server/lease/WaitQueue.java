package io.distfs.server.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.runtime.Scheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A bounded queue of requests that wait. It has lanes: the requests of one lane finish in order,
 * and lanes do not block each other. Thread-safe; never blocks.
 */
final class WaitQueue<T> {
  /** The result of {@link #add} when the queue is full. */
  static final int FULL = 0;

  private final int sizeMax;
  private final AtomicLong lastOwnLane = new AtomicLong();
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private final NavigableMap<Long, Queue<T>> lanes = new TreeMap<>();

  /** Written under the lock. */
  private final AtomicInteger size = new AtomicInteger();

  /** {@link #retry} may be responding to its first request, so no other thread may take that. */
  private volatile @Nullable Long retriedLane;

  WaitQueue(int sizeMax) {
    this.sizeMax = sizeMax;
  }

  boolean isEmpty() {
    return size.get() == 0;
  }

  boolean hasLane(long lane) {
    return !isEmpty() && peek(lane) != null;
  }

  /** Adds a request to a lane. Returns its position there, from 1, or {@link #FULL}. */
  int add(long lane, T request) {
    lock.lock();
    try {
      if (size.get() == sizeMax) {
        return FULL;
      }
      Queue<T> queue = lanes.computeIfAbsent(lane, _ -> new ArrayDeque<>(1));
      queue.add(request);
      size.incrementAndGet();
      return queue.size();
    } finally {
      lock.unlock();
    }
  }

  /** For a queue whose requests are all independent. False if it is full. */
  boolean addInOwnLane(T request) {
    return add(lastOwnLane.incrementAndGet(), request) != FULL;
  }

  /** Takes the first request of a lane; null if there is none. */
  @Nullable T poll(long lane) {
    lock.lock();
    try {
      Queue<T> queue = lanes.get(lane);
      if (queue == null) {
        return null;
      }
      if (queue.size() == 1) {
        lanes.remove(lane);
      }
      size.decrementAndGet();
      return queue.remove();
    } finally {
      lock.unlock();
    }
  }

  /** Takes the requests that pass a filter, except those of a lane that is being retried. */
  List<T> takeIf(Predicate<T> filter) {
    List<T> taken = new ArrayList<>();
    lock.lock();
    try {
      lanes.forEach(
          (lane, queue) -> {
            if (!lane.equals(retriedLane)) {
              queue.removeIf(request -> filter.test(request) && taken.add(request));
            }
          });
      lanes.values().removeIf(Queue::isEmpty);
      size.addAndGet(-taken.size());
    } finally {
      lock.unlock();
    }
    return taken;
  }

  /**
   * Retries the requests of each lane, up to the first that has to wait on. A request stays in its
   * lane meanwhile, so that a new one cannot overtake it. One thread at a time.
   *
   * @param finish runs without the lock, and returns whether the request is done with waiting
   */
  void retry(Predicate<T> finish) {
    if (isEmpty()) {
      return;
    }
    for (Long lane : laneKeys()) {
      retriedLane = lane;
      for (T first = peek(lane); first != null && finish.test(first); first = peek(lane)) {
        var _ = poll(lane);
      }
    }
    retriedLane = null;
  }

  private List<Long> laneKeys() {
    lock.lock();
    try {
      return List.copyOf(lanes.keySet());
    } finally {
      lock.unlock();
    }
  }

  private @Nullable T peek(long lane) {
    lock.lock();
    try {
      Queue<T> queue = lanes.get(lane);
      return queue == null ? null : queue.peek();
    } finally {
      lock.unlock();
    }
  }
}
