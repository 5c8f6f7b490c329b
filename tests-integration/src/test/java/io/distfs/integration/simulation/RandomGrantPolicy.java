package io.distfs.integration.simulation;

import io.distfs.server.lease.Change;
import io.distfs.server.lease.GrantPolicy;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLease.Wanted;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Withholds leases and delays changes at random. The invariants must hold under it, as under any
 * policy.
 */
final class RandomGrantPolicy implements GrantPolicy {
  /** With 0, only the table's own rules stand between a lease and a change. */
  private static final double[] RATES = {0, 0, 0.1, 0.5};

  private final RandomGenerator random;
  private final double queryRate;
  private final double outcomeRate;
  private final double readRate;
  private final double writeRate;
  private final double delayRate;

  /** Draws a rate for each kind of decision, so that terms differ. */
  RandomGrantPolicy(RandomGenerator random) {
    this.random = random;
    queryRate = drawRate();
    outcomeRate = drawRate();
    readRate = drawRate();
    writeRate = drawRate();
    delayRate = drawRate();
  }

  private double drawRate() {
    return RATES[random.nextInt(RATES.length)];
  }

  @Override
  public boolean withholdsFromQuery(
      SessionId session, InodeId inode, boolean isHeld, long nowNanos) {
    return random.nextDouble() < queryRate;
  }

  @Override
  public List<InodeId> withheldFromOutcome(Change change, long nowNanos) {
    return change.touched().stream()
        .map(Wanted::inode)
        .filter(_ -> random.nextDouble() < outcomeRate)
        .toList();
  }

  @Override
  public boolean withholdsRead(SessionId session, InodeId inode) {
    return random.nextDouble() < readRate;
  }

  @Override
  public boolean withholdsWrite(SessionId session, InodeId inode, long nowNanos) {
    return random.nextDouble() < writeRate;
  }

  @Override
  public boolean delaysChange(SessionId session, InodeId inode) {
    return random.nextDouble() < delayRate;
  }
}
