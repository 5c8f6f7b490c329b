package io.distfs.server.block.medium;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The system calls in flight on one disk, and their age. Age is counted in ticks of a timer, so a
 * paused process does not take its disks for hung. Thread-safe; one entry per thread.
 */
public final class IoWatch {
  private final Map<Thread, Long> beganAtTick = new ConcurrentHashMap<>();
  private final AtomicLong ticks = new AtomicLong();

  /** I/O with a result. */
  @FunctionalInterface
  public interface Query<T, E extends Exception> {
    T get() throws E;
  }

  /** I/O without one. */
  @FunctionalInterface
  public interface Action<E extends Exception> {
    void run() throws E;
  }

  /** Runs and watches I/O. Calls must not be nested. */
  public <T, E extends Exception> T get(Query<T, E> io) throws E {
    beganAtTick.put(Thread.currentThread(), ticks.get());
    try {
      return io.get();
    } finally {
      beganAtTick.remove(Thread.currentThread());
    }
  }

  /** As {@link #get}. */
  public <E extends Exception> void run(Action<E> io) throws E {
    boolean _ =
        get(
            () -> {
              io.run();
              return true;
            });
  }

  /** Advances the time, and returns the age of the oldest call in flight; 0 without one. */
  public long tick() {
    long now = ticks.incrementAndGet();
    return now - beganAtTick.values().stream().mapToLong(Long::longValue).min().orElse(now);
  }
}
