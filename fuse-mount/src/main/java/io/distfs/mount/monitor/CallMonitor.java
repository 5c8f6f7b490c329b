package io.distfs.mount.monitor;

import io.distfs.client.trace.CallTrace;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.inspect.Caller;
import io.distfs.shared.inspect.Holder;
import io.distfs.shared.inspect.LoadSample;
import io.distfs.shared.inspect.MountCalls;
import io.distfs.shared.inspect.SlowCall;
import io.distfs.shared.inspect.Traffic;
import io.distfs.shared.inspect.WaitReason;
import io.distfs.shared.metrics.Metrics;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Watches the calls of one mount. A call is listed only once it waits, so a fast one costs two
 * clock readings and some counters. Thread-safe.
 */
public final class CallMonitor implements CallTrace.Listener {
  private static final Duration SLOW_DEFAULT = Duration.ofSeconds(1);

  /** Shorter waits are ordinary round trips. */
  private static final long BLOCKED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /**
   * How long a call may take to end after its obstacle was last seen, and still be blamed on it.
   */
  private static final long CAUSE_VALID_NANOS = TimeUnit.SECONDS.toNanos(3);

  /**
   * Longer than for reads: more writes in flight cost memory, and only lengthen a slow link's
   * queue.
   */
  private static final long WRITE_STALLED_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final int LISTED_MAX = 256;
  private static final int WATCHERS_MAX = 8;

  private final CallMetrics metrics;
  private final SlowCallLog slowCalls = new SlowCallLog();
  private final Map<CallTrace, Wait> waiting = new ConcurrentHashMap<>();
  private final List<LoadTables> watchers = new CopyOnWriteArrayList<>();
  private volatile long slowNanos = SLOW_DEFAULT.toNanos();

  /** An obstacle of the whole mount. A call itself sees only that a response is late. */
  record Cause(WaitReason reason, @Nullable Holder holder, long seenNanos) {
    boolean explains(WaitReason apparent) {
      return System.nanoTime() - seenNanos < CAUSE_VALID_NANOS
          && switch (apparent) {
            case LOCK -> false;
            case BLOCK_READ -> reason == WaitReason.LEADER;
            case QUERY -> reason != WaitReason.SPACE;
            default -> true;
          };
    }
  }

  /** What {@link #inspect} has found out about a call. */
  private static final class Wait {
    volatile @Nullable Caller caller;
    volatile @Nullable Cause cause;

    WaitReason reason(WaitReason apparent) {
      Cause known = cause;
      return known != null && known.explains(apparent) ? known.reason : apparent;
    }
  }

  public CallMonitor(Metrics metrics) {
    this.metrics = new CallMetrics(metrics);
  }

  /** Calls that take this long are logged and remembered from now on. */
  public void setSlowCall(Duration threshold) {
    slowNanos = threshold.toNanos();
  }

  /** This thread begins to serve a FUSE request; {@link CallTrace#end} must follow. */
  public void begin(int opcode, int thread, long inode) {
    if (OperationNames.isCall(opcode)) {
      CallTrace.begin(this, opcode, thread, inode);
      if (!watchers.isEmpty()) {
        watchers.forEach(tables -> tables.identify(thread));
      }
    }
  }

  @Override
  public void waits(CallTrace call) {
    waiting.put(call, new Wait());
  }

  @Override
  public void ended(CallTrace call, long nanos) {
    metrics.ended(call, nanos);
    if (!watchers.isEmpty()) {
      watchers.forEach(tables -> tables.add(call, nanos));
    }
    Map<WaitReason, Long> waits = call.waitNanos();
    if (waits.isEmpty() && nanos < slowNanos) {
      return;
    }
    Wait wait = Objects.requireNonNullElseGet(waiting.remove(call), Wait::new);
    waits.forEach((reason, spent) -> metrics.waited(wait.reason(reason), spent));
    if (nanos >= slowNanos) {
      WaitReason longest =
          waits.isEmpty()
              ? WaitReason.OTHER
              : Collections.max(waits.entrySet(), Map.Entry.comparingByValue()).getKey();
      slowCalls.add(describe(call, wait, longest));
    }
  }

  /** Notes the callers of blocked calls, and the mount's present obstacle if it has one. */
  void inspect(@Nullable Cause cause) {
    waiting.forEach(
        (call, wait) -> {
          if (isBlocked(call)) {
            wait.caller = caller(call, wait);
            if (cause != null) {
              wait.cause = cause;
            }
          }
        });
  }

  /** Whether a call is blocked for a reason that only the leader may know. */
  boolean waitsForServers() {
    return waiting.keySet().stream()
        .anyMatch(call -> isBlocked(call) && call.waitingFor() != WaitReason.LOCK);
  }

  int stalledTransfers() {
    return (int) waiting.keySet().stream().filter(CallMonitor::isStalledTransfer).count();
  }

  private static boolean isStalledTransfer(CallTrace call) {
    return switch (OperationNames.of(call.operation())) {
      case "read", "release" -> call.ageNanos() >= BLOCKED_NANOS;
      case "write" -> call.ageNanos() >= WRITE_STALLED_NANOS;
      default -> false;
    };
  }

  MountCalls calls() {
    List<SlowCall> blocked =
        waiting.entrySet().stream()
            .filter(entry -> isBlocked(entry.getKey()))
            .map(entry -> describe(entry.getKey(), entry.getValue(), entry.getKey().waitingFor()))
            .sorted(Comparator.comparingLong(SlowCall::millis).reversed())
            .limit(LISTED_MAX)
            .toList();
    return new MountCalls(blocked, slowCalls.latestFirst());
  }

  /** Counts by process and file until the given future completes. EBUSY with too many watchers. */
  CompletableFuture<LoadSample> watchUntil(CompletableFuture<Void> end) {
    if (watchers.size() >= WATCHERS_MAX) {
      throw new FsException(Errno.EBUSY, WATCHERS_MAX + " commands already watch this mount");
    }
    LoadTables tables = new LoadTables();
    watchers.add(tables);
    return end.whenComplete((_, _) -> watchers.remove(tables)).thenApply(_ -> tables.sample());
  }

  Traffic totals() {
    return metrics.totals();
  }

  private boolean isBlocked(CallTrace call) {
    return call.waitingFor() == WaitReason.LOCK
        || call.ageNanos() >= Math.min(BLOCKED_NANOS, slowNanos);
  }

  private static Caller caller(CallTrace call, Wait wait) {
    Caller known = wait.caller;
    return known != null ? known : Processes.of(call.thread());
  }

  private static SlowCall describe(CallTrace call, Wait wait, WaitReason apparent) {
    WaitReason reason = wait.reason(apparent);
    Cause cause = wait.cause;
    return new SlowCall(
        OperationNames.of(call.operation()),
        caller(call, wait),
        call.inode() == 0 ? InodeId.ROOT : new InodeId(call.inode()),
        TimeUnit.NANOSECONDS.toMillis(call.ageNanos()),
        reason,
        reason == WaitReason.LOCK ? call.wantedLock() : null,
        reason == WaitReason.LEASE && cause != null ? cause.holder : null);
  }
}
