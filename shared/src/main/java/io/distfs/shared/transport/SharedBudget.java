package io.distfs.shared.transport;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Buffer memory that the connections of a server share, granted in turns. Thread-safe; callbacks
 * run without the lock, on any thread.
 *
 * <p>Connections that hold nothing go first, and a part of the budget is for them alone. However
 * much paused peers have requested, the others can therefore move one frame at a time.
 */
final class SharedBudget {
  /** A connection may hold this much without waiting for its turn. */
  static final int ALLOWANCE_BYTES = 64 << 10;

  /** How often a connection that waits calls {@link #tick}. */
  static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Limits limits;

  /** Guards the collections, the accounts and the charges. */
  private final ReentrantLock lock = new ReentrantLock();

  /** Waiting accounts that hold nothing. */
  private final SequencedSet<Account> firstLine = new LinkedHashSet<>();

  /** The other waiting accounts, unless they are at their own limit. */
  private final SequencedSet<Account> secondLine = new LinkedHashSet<>();

  /** Granted claims whose bytes have yet to arrive from the peer or the disk. */
  private final Set<Claim> unfilled = new LinkedHashSet<>();

  private long tickedNanos = System.nanoTime() - TICK_NANOS;

  private final AtomicLong usedBytes = new AtomicLong();
  private final AtomicInteger waitingClaims = new AtomicInteger();

  /** Counted instead of time, so that a pause of this process is not blamed on its peers. */
  private final AtomicLong ticks = new AtomicLong();

  private volatile long advancedTick;

  /**
   * The sizes of a budget.
   *
   * @param bytesMax up to this total, a connection that holds nothing gets a grant
   * @param sharedBytesMax up to this total, any connection does
   * @param connectionBytesMax a connection that holds this much gets no more
   */
  record Limits(long bytesMax, long sharedBytesMax, long connectionBytesMax) {}

  /** The owner of a claim. Must not block. */
  interface Claimant {
    /** The claim has waited, and is granted now. */
    void granted();

    /** Others wait, and the claim has been unfilled and without progress for so many ticks. */
    default void stalled(long ticks) {}
  }

  /** One connection's part. Guarded by the lock of its budget. */
  static final class Account {
    private final ArrayDeque<Claim> waiting = new ArrayDeque<>();
    private long heldBytes;

    /** Small frames do not count, or a stream of them would keep a large one waiting. */
    private boolean isIdle() {
      return heldBytes <= ALLOWANCE_BYTES;
    }
  }

  SharedBudget(Limits limits) {
    this.limits = limits;
  }

  /** The memory for one frame. */
  final class Claim {
    private final Account account;
    private final int bytes;
    private final Claimant claimant;
    private volatile long progressTick;
    private boolean isWithinAllowance;

    /** Guarded by the lock; 0 while it is not granted. */
    private int chargedBytes;

    Claim(Account account, int bytes, Claimant claimant) {
      this.account = account;
      this.bytes = bytes;
      this.claimant = claimant;
    }

    /** Returns whether it is granted at once. If not, it waits. */
    boolean acquire() {
      List<Claim> granted = grantAfter(this::enter, account);
      boolean isGranted = granted.remove(this);
      granted.forEach(claim -> claim.claimant.granted());
      return isGranted || isWithinAllowance;
    }

    private void enter() {
      isWithinAllowance = account.heldBytes + bytes <= ALLOWANCE_BYTES;
      if (isWithinAllowance) {
        grant(this);
      } else {
        account.waiting.add(this);
        waitingClaims.incrementAndGet();
      }
    }

    /** Some of its bytes have arrived. */
    void advance() {
      progressTick = ticks.get();
      advancedTick = progressTick;
    }

    /** Its bytes exist now. What is not granted of them is charged even beyond the limits. */
    void fill(int actualBytes) {
      change(
          () -> {
            stopWaiting();
            charge(this, chargedBytes == 0 ? actualBytes : Math.max(0, actualBytes - bytes));
            unfilled.remove(this);
          });
    }

    /** Releases it unless it has been filled, which it still can be. */
    void releaseIfUnfilled() {
      change(
          () -> {
            if (unfilled.remove(this)) {
              charge(this, -chargedBytes);
            }
          });
    }

    /** Ends it, whether it waits or is granted. */
    void release() {
      change(
          () -> {
            stopWaiting();
            unfilled.remove(this);
            charge(this, -chargedBytes);
          });
    }

    private void stopWaiting() {
      if (chargedBytes == 0 && account.waiting.remove(this)) {
        waitingClaims.decrementAndGet();
      }
    }

    private void change(Runnable step) {
      grantAfter(step, account).forEach(claim -> claim.claimant.granted());
    }
  }

  /** Changes an account under the lock, and returns the claims that are granted as a result. */
  private List<Claim> grantAfter(Runnable change, Account changed) {
    List<Claim> granted = new ArrayList<>();
    lock.lock();
    try {
      change.run();
      lineUp(changed);
      for (Account next = takeTurn(); next != null; next = takeTurn()) {
        Claim claim = next.waiting.remove();
        waitingClaims.decrementAndGet();
        grant(claim);
        claim.advance();
        granted.add(claim);
        lineUp(next);
      }
    } finally {
      lock.unlock();
    }
    return granted;
  }

  /** Keeps its position if it is in the right line already. */
  private void lineUp(Account account) {
    boolean waits = !account.waiting.isEmpty();
    boolean isFirst = waits && account.isIdle();
    boolean isSecond = waits && !isFirst && account.heldBytes < limits.connectionBytesMax;
    boolean _ = isFirst ? firstLine.add(account) : firstLine.remove(account);
    boolean _ = isSecond ? secondLine.add(account) : secondLine.remove(account);
  }

  private @Nullable Account takeTurn() {
    long used = usedBytes.get();
    if (!firstLine.isEmpty()) {
      return used < limits.bytesMax ? firstLine.removeFirst() : null;
    }
    return !secondLine.isEmpty() && used < limits.sharedBytesMax ? secondLine.removeFirst() : null;
  }

  private void grant(Claim claim) {
    charge(claim, claim.bytes);
    unfilled.add(claim);
    claim.progressTick = ticks.get();
  }

  private void charge(Claim claim, int bytes) {
    claim.chargedBytes += bytes;
    claim.account.heldBytes += bytes;
    usedBytes.addAndGet(bytes);
  }

  /** Tells the owners of unfilled claims how long these have stalled; at most once per tick. */
  void tick(long nowNanos) {
    List<Claim> suspects;
    lock.lock();
    try {
      if (nowNanos - tickedNanos < TICK_NANOS) {
        return;
      }
      tickedNanos = nowNanos;
      suspects = List.copyOf(unfilled);
    } finally {
      lock.unlock();
    }
    long tick = ticks.incrementAndGet();
    suspects.forEach(claim -> claim.claimant.stalled(tick - claim.progressTick));
  }

  /** The ticks since any claim was granted or has advanced. */
  long stalledTicks() {
    return ticks.get() - advancedTick;
  }

  /** Whether even a connection that holds nothing has to wait. */
  boolean isExhausted() {
    return usedBytes.get() >= limits.bytesMax;
  }

  long usedBytes() {
    return usedBytes.get();
  }

  int waitingClaims() {
    return waitingClaims.get();
  }
}
