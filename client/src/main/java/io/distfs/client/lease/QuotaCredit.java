package io.distfs.client.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.client.clock.ClientClock;
import io.distfs.shared.message.SessionMode;
import io.distfs.shared.runtime.Scheduler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The bytes that this client may still acknowledge in mode {@link SessionMode#ON_CREDIT}. All its
 * writes count, since it cannot tell which of its leases lie near a quota. Thread-safe; {@link
 * CreditKeeper} sends the commands.
 *
 * <pre>
 *         outcomes bring            mode is              a write
 *   NONE -- no write lease --> WANTED -- sent --> OPEN -- does not fit --> SPENT
 *     ^-------------- mode is left, and all write leases are released ------+
 * </pre>
 */
public final class QuotaCredit {
  /** Fewer are common between two mounts, where a credit gains nothing. */
  private static final int WITHHELD_IN_A_ROW = 3;

  /** A stream far from any quota spends each credit at once, and stalls while that ends. */
  private static final long PAUSE_NANOS = 250_000_000L;

  private static final CompletableFuture<Void> AT_ONCE = CompletableFuture.completedFuture(null);

  enum State {
    NONE,
    WANTED,
    OPEN,
    SPENT
  }

  private final ClientClock clock;
  private final ReentrantLock lock = Scheduler.current().newLock();
  private volatile State state = State.NONE;
  private volatile Runnable onDue = () -> {};

  @GuardedBy("lock")
  private int withheldCount;

  @GuardedBy("lock")
  private long pausedUntilNanos;

  @GuardedBy("lock")
  private long leftBytes;

  @GuardedBy("lock")
  private CompletableFuture<Void> ended = AT_ONCE;

  QuotaCredit(ClientClock clock) {
    this.clock = clock;
    this.pausedUntilNanos = clock.nanos();
  }

  /** Sets what hears that a credit is wanted or spent. It must not block. */
  void onDue(Runnable listener) {
    onDue = listener;
  }

  State state() {
    return state;
  }

  /** A synchronous change has succeeded where some quota is set. */
  void noteOutcome(boolean hasWriteLease) {
    lock.lock();
    try {
      withheldCount = hasWriteLease ? 0 : Math.min(WITHHELD_IN_A_ROW, withheldCount + 1);
      if (state != State.NONE
          || withheldCount < WITHHELD_IN_A_ROW
          || clock.nanos() - pausedUntilNanos < 0) {
        return;
      }
      state = State.WANTED;
    } finally {
      lock.unlock();
    }
    onDue.run();
  }

  /** Begins to count, before the servers hear of it; false if no credit is wanted. */
  boolean open() {
    lock.lock();
    try {
      if (state != State.WANTED) {
        return false;
      }
      state = State.OPEN;
      leftBytes = SessionMode.CREDIT_BYTES;
      ended = new CompletableFuture<>();
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** Counts bytes. The result completes, never exceptionally, when they may be acknowledged. */
  public CompletableFuture<Void> spend(long bytes) {
    if (state == State.NONE) {
      return AT_ONCE;
    }
    CompletableFuture<Void> awaited;
    lock.lock();
    try {
      leftBytes -= bytes;
      if (ended.isDone() || (state == State.OPEN && leftBytes >= 0)) {
        return AT_ONCE;
      }
      state = State.SPENT;
      awaited = ended;
    } finally {
      lock.unlock();
    }
    onDue.run();
    return awaited;
  }

  /** No lease is left that was granted on credit. */
  void end() {
    CompletableFuture<Void> awaited;
    lock.lock();
    try {
      state = State.NONE;
      withheldCount = 0;
      pausedUntilNanos = clock.nanos() + PAUSE_NANOS;
      awaited = ended;
      ended = AT_ONCE;
    } finally {
      lock.unlock();
    }
    awaited.complete(null);
  }
}
