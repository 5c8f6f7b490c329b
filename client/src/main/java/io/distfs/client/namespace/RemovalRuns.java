package io.distfs.client.namespace;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.cache.LruMap;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.runtime.Scheduler;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Tells which removals belong to one command, so that the trash gives back exactly what {@code rm
 * -r} took. A <em>run</em> is what one process removes from one directory after listing it: a
 * program that has removed journals there for hours starts a new run when it lists the directory to
 * remove it. Thread-safe.
 */
public final class RemovalRuns {
  private static final int DIRECTORIES_MAX = 32_768;
  private static final int PROCESSES_PER_DIRECTORY_MAX = 8;

  // Go's RemoveAll lists a directory anew after each 1,024 entries, some of which may be gone.
  private static final int BATCH_MIN = 1_000;
  private static final int BATCH_MAX = 1_024;

  /** A listing within this time may only check that the directory is empty, before its rmdir. */
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final ReentrantLock lock = Scheduler.current().newLock();
  private final LongSupplier nanoClock;

  @GuardedBy("lock")
  private final LruMap<InodeId, Map<Integer, Run>> directories =
      new LruMap<>(DIRECTORIES_MAX, LruMap.Use.ACCESS);

  @GuardedBy("lock")
  private long lastNumber;

  private static final class Run {
    final long number;
    int removedSinceListing;
    long removedNanos;
    boolean hasGrown;

    /** Whether the next removal starts another run. */
    boolean isOver;

    Run(long number) {
      this.number = number;
    }
  }

  /** Runs are numbered upwards from a random start, so that those of two mounts differ. */
  public RemovalRuns(RandomGenerator random, LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.lastNumber = random.nextLong(Long.MAX_VALUE / 2);
  }

  /**
   * A process begins to read a directory.
   *
   * @param process asked only if something was removed there
   */
  public void listed(InodeId directory, IntSupplier process) {
    if (hasRuns(directory)) {
      listed(directory, process.getAsInt());
    }
  }

  private boolean hasRuns(InodeId directory) {
    lock.lock();
    try {
      return directories.containsKey(directory);
    } finally {
      lock.unlock();
    }
  }

  private void listed(InodeId directory, int process) {
    lock.lock();
    try {
      Map<Integer, Run> runs = directories.get(directory);
      Run run = runs == null ? null : runs.get(process);
      if (runs == null || run == null) {
        return;
      }
      if (nanoClock.getAsLong() - run.removedNanos > CHECK_NANOS) {
        runs.remove(process);
      }
      run.isOver =
          run.hasGrown
              || run.removedSinceListing < BATCH_MIN
              || run.removedSinceListing > BATCH_MAX;
      run.removedSinceListing = 0;
    } finally {
      lock.unlock();
    }
  }

  /** A directory gets an entry, so what is being removed there is no batch of a listing. */
  public void added(InodeId directory) {
    lock.lock();
    try {
      Map<Integer, Run> runs = directories.get(directory);
      if (runs != null) {
        runs.values().forEach(run -> run.hasGrown = true);
      }
    } finally {
      lock.unlock();
    }
  }

  /** The run of a removal from this directory. */
  public long removing(InodeId directory, int process) {
    lock.lock();
    try {
      Map<Integer, Run> runs =
          directories.computeIfAbsent(
              directory, _ -> new LruMap<>(PROCESSES_PER_DIRECTORY_MAX, LruMap.Use.INSERTION));
      Run run = runs.remove(process);
      run = run == null || run.isOver ? new Run(++lastNumber) : run;
      run.removedSinceListing++;
      run.removedNanos = nanoClock.getAsLong();
      runs.put(process, run);
      return run.number;
    } finally {
      lock.unlock();
    }
  }

  /** The run by which a process has emptied a directory; a new one if it has removed nothing. */
  public long emptying(InodeId directory, int process) {
    lock.lock();
    try {
      Map<Integer, Run> runs = directories.get(directory);
      Run run = runs == null ? null : runs.get(process);
      return run == null ? ++lastNumber : run.number;
    } finally {
      lock.unlock();
    }
  }

  /** A directory is gone. */
  public void removed(InodeId directory) {
    lock.lock();
    try {
      directories.remove(directory);
    } finally {
      lock.unlock();
    }
  }
}
