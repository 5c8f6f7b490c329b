package io.distfs.mount.adapter;

import io.distfs.client.call.Cancellation;
import io.distfs.shared.error.Errno;
import io.distfs.shared.proc.ProcessFiles;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ObjLongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees callers that were killed while their request is worked on. Thread-safe.
 *
 * <p>The kernel lets even a killed caller wait for the answer to a request that was read, which may
 * take up to the deadline of an operation. It only says that there was a signal, once, and not
 * which: so what an interrupt names is looked at again and again until it is answered, and if its
 * caller has SIGKILL pending it is answered EINTR here (a lookup as {@link FailedLookups} says).
 * The operation goes on up to a {@link Cancellation} check; its own answer comes too late for the
 * kernel, which says ENOENT, and whoever opened a file for it closes it again.
 *
 * <p>A killed process closes its files as it goes, and who waits for its end relies on what it
 * wrote and on its locks being free: for that it is given {@link #CLOSING_NANOS_MAX}, all files
 * together.
 */
public final class KilledCallers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KilledCallers.class);
  private static final long LOOK_MILLIS = 50;

  /** As long as servers take to elect another leader, and some. */
  private static final long CLOSING_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  private final ObjLongConsumer<Errno> answer;

  /** One per worker. */
  private final List<Slot> slots = new CopyOnWriteArrayList<>();

  /** Requests that were interrupted; at most one per worker, and what has just ended. */
  private final Set<Long> interrupted = ConcurrentHashMap.newKeySet();

  /** Killed processes that close files, and since when; the watcher's. */
  private final Map<Integer, Long> closingSince = new HashMap<>();

  private final Thread watcher =
      Thread.ofPlatform().daemon().name("fuse-killed").unstarted(this::watch);

  /**
   * Begins to watch.
   *
   * @param answer answers a request, by its number, with an error
   */
  public KilledCallers(ObjLongConsumer<Errno> answer) {
    this.answer = answer;
    watcher.start();
  }

  /** What a request is for, as far as it matters to who is killed. */
  public enum Asks {
    /** Where a name leads, which the kernel may know. */
    FOR_A_NAME,
    /** To close a file. */
    TO_CLOSE,
    /**
     * A page that waits out an outage. There is no deadline, so any signal frees a caller that
     * cannot be inspected: the kernel repeats an interrupted page fault.
     */
    FOR_A_PAGE,
    /** Anything else. */
    ELSE
  }

  /** What one worker is working on. Written by it, read by the watcher. */
  public static final class Slot {
    private int pid;
    private Asks asks = Asks.ELSE;
    private volatile long unique;
    private volatile long abandoned;

    /** The last request whose caller got a signal and cannot be inspected. */
    private volatile long signalled;

    /** Whether the caller of the current request has been freed without its result. */
    public boolean isAbandoned() {
      return unique != 0 && abandoned == unique;
    }

    /** The calling thread serves the request, and cancels it if the caller is freed. */
    public void bindToThread() {
      Cancellation.when(this::isAbandoned);
      Cancellation.suspectWhen(() -> unique != 0 && signalled == unique);
    }

    /** The worker begins with a request. */
    public void begin(long newUnique, int newPid, Asks newAsks) {
      pid = newPid;
      asks = newAsks;
      unique = newUnique; // publishes the others
    }

    /** The worker has done with its request. */
    public void end() {
      unique = 0;
    }
  }

  /** A place for one more worker. */
  public Slot slot() {
    Slot slot = new Slot();
    slots.add(slot);
    return slot;
  }

  /** A worker has ended. */
  public void remove(Slot slot) {
    slots.remove(slot);
  }

  /**
   * The caller of a request got a signal. The worker that read the request may not have begun with
   * it yet, so that is looked at later.
   */
  public void interrupted(long unique) {
    interrupted.add(unique);
    LockSupport.unpark(watcher);
  }

  @Override
  public void close() {
    watcher.interrupt();
  }

  private void watch() {
    try {
      while (true) {
        if (interrupted.isEmpty() && closingSince.isEmpty()) {
          LockSupport.park(this);
        }
        Thread.sleep(LOOK_MILLIS);
        look();
      }
    } catch (InterruptedException _) {
      LOG.debug("the watch for killed callers is closed");
    }
  }

  private void look() {
    try {
      interrupted.removeIf(this::isDone);
      closingSince.keySet().removeIf(pid -> !ProcessFiles.of(pid).exists());
    } catch (RuntimeException | Error e) {
      LOG.error("checking for killed callers failed", e); // and is tried again
    }
  }

  /** Whether a request needs no more looking at: it has ended, or its caller is freed now. */
  private boolean isDone(long unique) {
    for (Slot slot : slots) {
      if (slot.unique == unique) {
        int pid = slot.pid;
        Asks asks = slot.asks;
        if (pid == 0) {
          slot.signalled = unique;
        }
        if (slot.unique != unique
            || !(pid == 0 ? asks == Asks.FOR_A_PAGE : isKilled(pid))
            || (asks == Asks.TO_CLOSE && mayStillClose(pid))) {
          return false; // the next look finds it ended, or killed
        }
        if (pid != 0) {
          LOG.info(
              "process {} was killed; a change that it has already sent may still be applied", pid);
        }
        slot.abandoned = unique;
        answer.accept(asks == Asks.FOR_A_NAME ? FailedLookups.UNJUDGED : Errno.EINTR, unique);
        return true;
      }
    }
    // It may have moved to a new slot during the loop.
    return slots.stream().noneMatch(slot -> slot.unique == unique);
  }

  private boolean mayStillClose(int pid) {
    long now = System.nanoTime();
    return now - closingSince.computeIfAbsent(pid, _ -> now) < CLOSING_NANOS_MAX;
  }

  private static boolean isKilled(int pid) {
    try {
      return ProcessFiles.of(pid).status().isKilled();
    } catch (NoSuchFileException e) {
      LOG.debug("process {} is gone", pid, e);
      return false; // then nobody waits
    } catch (IOException e) {
      LOG.warn("the status of process {} cannot be read: {}", pid, e.toString());
      return false;
    }
  }
}
