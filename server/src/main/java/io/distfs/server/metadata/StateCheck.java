package io.distfs.server.metadata;

import io.distfs.rules.check.Verifier;
import io.distfs.rules.row.MetaStore;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.message.StateSum;
import io.distfs.shared.message.VerifyReport;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The hash and the verification that follow one mark. Only the hash must be as of the mark. So
 * unless a command waits for it, a large state is read with pauses, and verified in this server's
 * turn, as it is then: no snapshot keeps removed data during the wait. One thread runs it; any may
 * hurry or supersede it.
 */
final class StateCheck {
  /** Pauses in multiples of the work: a quarter of a core. */
  private static final int REST = 3;

  /** Then it runs at full speed, to release its snapshot and end before the next daily mark. */
  private static final long REST_NANOS_MAX = TimeUnit.HOURS.toNanos(4);

  private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

  private final long index;
  private final MetaStore.Snapshot marked;
  private final MetaStore store;
  private final Pace pace;
  private final CompletableFuture<VerifyReport> report = new CompletableFuture<>();
  private volatile @Nullable StateSum sum;
  private volatile boolean isHurried;
  private volatile boolean isSuperseded;
  private long pages;
  private long restedNanos;
  private long resumedNanos;

  /**
   * How checks pause.
   *
   * @param freePages of {@link PacedReader} before the first pause
   * @param park waits for up to so many nanoseconds
   */
  record Pace(int freePages, LongSupplier nanoClock, LongConsumer park) {
    /** A million rows take long enough for the request of a waiting command to arrive. */
    static final Pace USUAL =
        new Pace(
            256, () -> Scheduler.current().nanos(), nanos -> Scheduler.current().parkNanos(nanos));
  }

  /** Of the store as it is now. Either {@link #run} or {@link #discard} must follow. */
  StateCheck(long index, MetaStore store, Pace pace) {
    this.index = index;
    this.marked = store.snapshot();
    this.store = store;
    this.pace = pace;
  }

  long index() {
    return index;
  }

  CompletableFuture<VerifyReport> report() {
    return report;
  }

  /** Null until it may be compared with those of other servers. */
  @Nullable StateSum sum() {
    return sum;
  }

  /** Ends the pauses, since a command waits. */
  void hurry() {
    isHurried = true;
  }

  boolean isHurried() {
    return isHurried;
  }

  /** A newer check waits, so this one ends at its next pause. */
  void supersede() {
    isSuperseded = true;
  }

  void discard() {
    marked.close();
    report.completeExceptionally(missing(index));
  }

  static FsException missing(long index) {
    return new FsException(
        Errno.EAGAIN, "this server has no check of its state as of entry " + index);
  }

  /**
   * @param turn the wait between the hash and the verification
   * @throws FsException EAGAIN if it was superseded; EHOSTDOWN if the store was closed
   */
  VerifyReport run(Duration turn) {
    resumedNanos = pace.nanoClock().getAsLong();
    VerifyReport hashed;
    try (marked) {
      hashed = Verifier.hash(new PacedReader(marked, this::afterPage));
      if (!isPaced()) {
        // The sum last: a server that differs stops, and would not report what is wrong.
        VerifyReport verified = Verifier.verify(new PacedReader(marked, this::afterPage), hashed);
        sum = new StateSum(index, hashed.stateHash());
        return verified;
      }
    }
    sum = new StateSum(index, hashed.stateHash());
    pause(turn.toNanos());
    try (MetaStore.Snapshot later = store.snapshot()) {
      return Verifier.verify(new PacedReader(later, this::afterPage), hashed);
    }
  }

  private boolean isPaced() {
    return pages > pace.freePages() && !isHurried;
  }

  private void afterPage() {
    requireOpen();
    pages++;
    long worked = pace.nanoClock().getAsLong() - resumedNanos;
    long rest = isPaced() ? Math.min(REST * worked, REST_NANOS_MAX - restedNanos) : 0;
    restedNanos += rest;
    pause(rest);
  }

  private void pause(long nanos) {
    long end = pace.nanoClock().getAsLong() + nanos;
    for (long left = nanos; left > 0 && !isHurried; left = end - pace.nanoClock().getAsLong()) {
      if (isSuperseded) {
        throw missing(index);
      }
      pace.park().accept(Math.min(left, PAUSE_NANOS_MAX));
      requireOpen();
    }
    resumedNanos = pace.nanoClock().getAsLong();
  }

  /** A closing store refuses new reads, and waits for the snapshots that it has given out. */
  private void requireOpen() {
    store.snapshot().close();
  }
}
