package io.distfs.server.lease;

import io.distfs.shared.error.Errno;
import io.distfs.shared.message.AwaitLease;
import io.distfs.shared.message.AwaitLease.Wanted;
import io.distfs.shared.route.Call;
import io.distfs.shared.wire.Empty;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Holds the requests by which a session waits for others to release their leases: AWAIT_LEASE and
 * RECALL_READERS. Both also end at a deadline, with the same response. Thread-safe; never blocks.
 */
public final class ReleaseWaits {
  private static final int WAITING_MAX = 16_384;
  private static final long FREE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(AwaitLease.MILLIS_MAX);

  /** The session can do without these leases, so a reader that has just paused costs little. */
  private static final long READERS_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

  private final Leases leases;
  private final LongSupplier nanoClock;
  private final Runnable requestRound;
  private final WaitQueue<Wait> waiting = new WaitQueue<>(WAITING_MAX);

  private record Wait(Condition condition, Call<Empty> call, long deadlineNanos) {}

  /** Recalls what a wait needs, and tells whether it is over. */
  @FunctionalInterface
  private interface Condition {
    boolean isMet(TermLeases term, long nowNanos);
  }

  ReleaseWaits(Leases leases, LongSupplier nanoClock, Runnable requestRound) {
    this.leases = leases;
    this.nanoClock = nanoClock;
    this.requestRound = requestRound;
  }

  /** Responds once no other session has a lease on the inodes. */
  public void awaitFree(AwaitLease request, Call<Empty> call) {
    // The gate has already recalled the content leases that the change needs.
    WriteSet change = new WriteSet(request.session(), request.wanted(), List.of());
    add((term, now) -> term.grantor.isFreeOrRecall(change, now), call, FREE_NANOS_MAX);
  }

  /** Waits briefly for {@link LeaseBudget#recallEarly}. */
  public void awaitReaders(AwaitLease request, Call<Empty> call) {
    List<Wanted> left = new ArrayList<>(request.wanted());
    Condition areReleased =
        (term, now) -> {
          left.removeIf(one -> !term.budget.recallEarly(request.session(), one.inode(), now));
          return left.isEmpty();
        };
    add(areReleased, call, READERS_NANOS_MAX);
  }

  private void add(Condition condition, Call<Empty> call, long nanosMax) {
    if (waiting.addInOwnLane(new Wait(condition, call, nanoClock.getAsLong() + nanosMax))) {
      requestRound.run();
    } else {
      call.fail(Errno.EAGAIN, WAITING_MAX + " changes wait for leases; try again");
    }
  }

  /** One round. One thread at a time. */
  void retry(long nowNanos) {
    waiting.retry(wait -> finish(wait, nowNanos));
  }

  private boolean finish(Wait wait, long nowNanos) {
    Boolean isMet = leases.with(term -> wait.condition.isMet(term, nowNanos));
    if (isMet == null) {
      wait.call.redirect(null);
    } else if (isMet || nowNanos - wait.deadlineNanos >= 0) {
      wait.call.reply(Empty.MESSAGE);
    } else {
      return false;
    }
    return true;
  }

  /** This server no longer leads. */
  void redirectAll() {
    waiting.takeIf(_ -> true).forEach(wait -> wait.call.redirect(null));
  }
}
