package io.distfs.mount.adapter;

import io.distfs.mount.monitor.Processes;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Finds the process of the thread that the kernel names as a caller: Go and Node.js remove one tree
 * from several threads. Thread-safe.
 */
public final class ProcessIds {
  private static final int SLOTS = 256;

  /** The kernel may give the number to another thread later. */
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final AtomicReferenceArray<@Nullable Known> known = new AtomicReferenceArray<>(SLOTS);

  private record Known(int thread, int process, long nanos) {}

  /** The thread's own ID if it cannot be seen, as from another PID namespace. */
  public int of(int thread) {
    int slot = Math.floorMod(thread, SLOTS);
    long now = System.nanoTime();
    Known last = known.get(slot);
    if (last == null || last.thread != thread || now - last.nanos > KEPT_NANOS) {
      last = new Known(thread, Processes.idOf(thread), now);
      known.set(slot, last);
    }
    return last.process;
  }
}
