package io.distfs.client.lease;

import io.distfs.client.call.Waiting;
import io.distfs.client.clock.ClientClock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.AwaitRecall;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets mounts that change the same inode take turns of many changes: a write lease that went to and
 * fro for each would cost more than it brings. Who only looks never waits for that. Thread-safe.
 */
final class Turns {
  /** Several times what it takes to hand a lease over, and less than the leader's patience. */
  private static final long TURN_NANOS = 40_000_000L;

  /** Who has changed nothing for so long is done, or waits for the other. */
  private static final long IDLE_NANOS = 8_000_000L;

  /** So long an inode counts as wanted by others. */
  private static final long CONTESTED_NANOS = 1_000_000_000L;

  /** After so many turns that were not used, none is taken for a while. */
  private static final int UNUSED_MAX = 3;

  private static final long REST_NANOS = 250_000_000L;

  /** An outcome is two milliseconds behind a recall at most, as a rule; mostly it is there. */
  private static final int OUTCOME_LOOKS_MAX = 8;

  private static final Duration OUTCOME_PAUSE = Duration.ofNanos(200_000);

  private static final int PLACES = 1 << 10;

  private final WriteLeases leases;
  private final ClientClock clock;
  private final BooleanSupplier writesBehind;

  /** When others last wanted to change an inode, by its hash. */
  private final AtomicLongArray wantedNanos = new AtomicLongArray(PLACES);

  private final AtomicInteger unused = new AtomicInteger();
  private volatile long restUntilNanos;

  Turns(WriteLeases leases, ClientClock clock, BooleanSupplier writesBehind) {
    this.writesBehind = writesBehind;
    this.leases = leases;
    this.clock = clock;
    this.restUntilNanos = clock.nanos();
    for (int i = 0; i < PLACES; i++) {
      wantedNanos.set(i, clock.nanos() - CONTESTED_NANOS);
    }
  }

  /** A recall has come; whether it is to {@linkplain #awaitEnd wait}. */
  boolean isOwn(AwaitRecall.Recall recall) {
    int place = recall.inode().hashCode() & (PLACES - 1);
    boolean isContested = clock.nanos() - wantedNanos.get(place) < CONTESTED_NANOS;
    if (recall.kind() != AwaitRecall.Kind.SHARE) {
      wantedNanos.set(place, clock.nanos());
    }
    return isContested
        && clock.nanos() - restUntilNanos >= 0
        && (isComing(recall) || leftNanos(recall.inode()) > 0);
  }

  /** Returns when this mount's turn is over. */
  void awaitEnd(AwaitRecall.Recall recall) {
    InodeId inode = recall.inode();
    for (int looks = 0; looks < OUTCOME_LOOKS_MAX && isComing(recall); looks++) {
      Waiting.pause(OUTCOME_PAUSE);
    }
    long begun = clock.nanos();
    for (long left = leftNanos(inode); left > 0; left = leftNanos(inode)) {
      Waiting.pause(Duration.ofNanos(left));
    }
    WriteLeases.Use use = use(inode);
    if (use != null && use.lastNanos() - begun > 0) {
      unused.set(0);
    } else if (use != null && unused.incrementAndGet() >= UNUSED_MAX) {
      restUntilNanos = clock.nanos() + REST_NANOS;
    }
  }

  /** The recall may have overtaken the outcome that brings the lease. */
  private boolean isComing(AwaitRecall.Recall recall) {
    return leases.isWaited(recall.inode());
  }

  /**
   * Where each close waits for its commit, a turn saves one commit in two, and would hold up the
   * other mount for many. So changes do not extend it.
   */
  private WriteLeases.@Nullable Use use(InodeId inode) {
    WriteLeases.Use use = leases.use(inode);
    return use == null || writesBehind.getAsBoolean()
        ? use
        : new WriteLeases.Use(use.firstNanos(), use.firstNanos());
  }

  private long leftNanos(InodeId inode) {
    WriteLeases.Use use = use(inode);
    long now = clock.nanos();
    return use == null
        ? 0
        : Math.min(use.firstNanos() + TURN_NANOS - now, use.lastNanos() + IDLE_NANOS - now);
  }
}
