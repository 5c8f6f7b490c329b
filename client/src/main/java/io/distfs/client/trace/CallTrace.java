package io.distfs.client.trace;

import io.distfs.shared.error.Errno;
import io.distfs.shared.inspect.Traffic;
import io.distfs.shared.inspect.WaitReason;
import io.distfs.shared.message.HeldLock;
import io.distfs.shared.runtime.Scheduler;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The record of one call that a front end is serving. The static methods annotate the calling
 * thread's call, and do nothing on other threads. One thread at a time writes a record; once its
 * listener has heard of a wait, any thread may read what it waits for.
 */
public final class CallTrace {
  private static final ThreadLocal<@Nullable CallTrace> CURRENT = new ThreadLocal<>();

  private final Listener listener;
  private final int operation;
  private final int thread;
  private final long inode;
  private final long beganNanos = Scheduler.current().nanos();

  private WaitReason expected = WaitReason.OTHER;
  private @Nullable Map<WaitReason, Long> waitNanos;
  private long waitBeganNanos;
  private Errno errno = Errno.OK;
  private long readBytes;
  private long writtenBytes;
  private volatile @Nullable WaitReason waitingFor;
  private volatile @Nullable HeldLock wantedLock;

  /** Called on the thread that serves the call. */
  public interface Listener {
    /** The call is about to wait for the first time. */
    void waits(CallTrace call);

    void ended(CallTrace call, long nanos);
  }

  private CallTrace(Listener listener, int operation, int thread, long inode) {
    this.listener = listener;
    this.operation = operation;
    this.thread = thread;
    this.inode = inode;
  }

  /** This thread begins to serve a call; the numbers are the front end's. */
  public static void begin(Listener listener, int operation, int thread, long inode) {
    CURRENT.set(new CallTrace(listener, operation, thread, inode));
  }

  /** Ends this thread's call, unless it was handed off. */
  public static void end() {
    CallTrace call = CURRENT.get();
    if (call != null) {
      CURRENT.set(null);
      long now = Scheduler.current().nanos();
      call.closeWait(now);
      call.listener.ended(call, now - call.beganNanos);
    }
  }

  /** Moves this thread's call to the thread that runs the result, where it ends. */
  public static Runnable handOff(Runnable rest) {
    Executor continuation = handOff();
    return () -> continuation.execute(rest);
  }

  /** As {@link #handOff(Runnable)}, for a rest that is not known yet. It runs on its caller. */
  public static Executor handOff() {
    CallTrace call = CURRENT.get();
    CURRENT.set(null);
    return rest -> {
      CURRENT.set(call);
      try {
        rest.run();
      } finally {
        end();
      }
    };
  }

  /** Names the reason of the waits that follow. */
  public static void expect(WaitReason reason) {
    CallTrace call = CURRENT.get();
    if (call != null) {
      call.expected = reason;
    }
  }

  /** The waits that follow are for this lock. */
  public static void expect(HeldLock wanted) {
    CallTrace call = CURRENT.get();
    if (call != null) {
      call.wantedLock = wanted;
      call.expected = WaitReason.LOCK;
    }
  }

  /** A wait begins. It is taken to last until the next one, or the end of the call. */
  public static void waiting() {
    CallTrace call = CURRENT.get();
    if (call != null) {
      call.closeWait(Scheduler.current().nanos());
      call.waitingFor = call.expected;
      if (call.waitNanos == null) {
        call.waitNanos = new EnumMap<>(WaitReason.class);
        call.listener.waits(call);
      }
    }
  }

  public static void failed(Errno errno) {
    CallTrace call = CURRENT.get();
    if (call != null) {
      call.errno = errno;
    }
  }

  /** Replaces the byte counts, so that a repeated attempt counts once. */
  public static void transferred(long readBytes, long writtenBytes) {
    CallTrace call = CURRENT.get();
    if (call != null) {
      call.readBytes = readBytes;
      call.writtenBytes = writtenBytes;
    }
  }

  private void closeWait(long nowNanos) {
    if (waitNanos != null) {
      waitNanos.merge(waitingFor(), nowNanos - waitBeganNanos, Long::sum);
    }
    waitBeganNanos = nowNanos;
  }

  public int operation() {
    return operation;
  }

  public int thread() {
    return thread;
  }

  public long inode() {
    return inode;
  }

  public long ageNanos() {
    return Scheduler.current().nanos() - beganNanos;
  }

  /** The reason of its latest wait. */
  public WaitReason waitingFor() {
    return Objects.requireNonNullElse(waitingFor, WaitReason.OTHER);
  }

  public @Nullable HeldLock wantedLock() {
    return wantedLock;
  }

  /** At its end: the time it waited, by reason; empty if it never did. */
  public Map<WaitReason, Long> waitNanos() {
    return waitNanos == null ? Map.of() : waitNanos;
  }

  /** At its end: whether the client's caches did not suffice. */
  public boolean neededServers() {
    return expected != WaitReason.OTHER;
  }

  public Errno errno() {
    return errno;
  }

  public Traffic traffic() {
    return new Traffic(1, readBytes, writtenBytes);
  }
}
