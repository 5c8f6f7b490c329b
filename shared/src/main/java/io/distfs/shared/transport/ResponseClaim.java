package io.distfs.shared.transport;

/** The memory for one response. Thread-safe. */
final class ResponseClaim implements SharedBudget.Claimant {
  /** Smaller responses are bounded well enough by the requests that a peer has in flight. */
  static final int BYTES_MIN = 8 << 10;

  /** A response that waits for a hung disk, an object store or a recall must not hold up others. */
  private static final int STALLED_TICKS_MAX = 2;

  private final SharedBudget budget;
  private final SharedBudget.Claim claim;
  private final Runnable onGrant;
  private volatile boolean waiting = true;
  private volatile boolean expired;

  /** See {@link Responder#reserve}. */
  ResponseClaim(SharedBudget budget, SharedBudget.Account account, int bytes, Runnable onGrant) {
    this.budget = budget;
    this.onGrant = onGrant;
    this.claim = budget.new Claim(account, bytes, this);
  }

  /** Returns whether it is granted at once. */
  boolean acquire() {
    return claim.acquire();
  }

  /** Whether it still waits after a failed {@link #acquire}; to be called once per tick. */
  boolean pollWaiting() {
    if (waiting) {
      budget.tick(System.nanoTime());
    }
    return waiting;
  }

  boolean isExpired() {
    return expired;
  }

  @Override
  public void granted() {
    waiting = false;
    onGrant.run();
  }

  @Override
  public void stalled(long ticks) {
    if (ticks >= STALLED_TICKS_MAX) {
      expired = true;
      claim.releaseIfUnfilled();
    }
  }

  /** The response exists; returns what releases its memory. */
  Runnable complete(int bytes) {
    claim.fill(bytes);
    return claim::release;
  }
}
