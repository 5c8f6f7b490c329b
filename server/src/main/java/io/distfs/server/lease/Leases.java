package io.distfs.server.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.Lease;
import io.distfs.shared.runtime.Scheduler;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The {@link TermLeases} of the term in which this server leads, behind their lock. Thread-safe.
 *
 * <p>While no session takes leases, changes bypass the table and are only counted. Once one does,
 * no lease is granted until those untracked changes are applied, nor on what was read before that.
 */
public final class Leases {
  private final LongSupplier appliedIndex;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private @Nullable TermLeases current;

  /** The log index from which the table has tracked all changes; null if it is not known yet. */
  @GuardedBy("lock")
  private @Nullable Long trackedFrom;

  private volatile boolean isUnused;

  /** Changes in flight that have bypassed the table. Each term has its own counter. */
  private volatile AtomicInteger untracked = new AtomicInteger();

  /** Changes in flight that looked up directory entries which untracked ones may have changed. */
  private volatile AtomicInteger uncertain = new AtomicInteger();

  Leases(LongSupplier appliedIndex) {
    this.appliedIndex = appliedIndex;
  }

  /** This server begins a term; null if it no longer leads. */
  void replace(@Nullable TermLeases next) {
    lock.lock();
    try {
      current = next;
      isUnused = false;
      trackedFrom = null;
      untracked = new AtomicInteger();
      uncertain = new AtomicInteger();
    } finally {
      lock.unlock();
    }
  }

  /** See {@link TermLeases#isUnused}. */
  boolean isUnused() {
    return isUnused;
  }

  /** Does short work that never blocks, under the lock; null if this server does not lead. */
  <T> @Nullable T with(Function<TermLeases, @Nullable T> work) {
    lock.lock();
    try {
      TermLeases term = current;
      if (term == null) {
        return null;
      }
      T result = work.apply(term);
      boolean isStillUnused = term.isUnused();
      if (isUnused && !isStillUnused) {
        trackedFrom = null;
      }
      isUnused = isStillUnused;
      return result;
    } finally {
      lock.unlock();
    }
  }

  /** As {@link #with}, with the result for a server that does not lead. */
  <T> T getOr(T fallback, Function<TermLeases, T> work) {
    return Objects.requireNonNullElse(with(work), fallback);
  }

  /** As {@link #with}; false if this server does not lead. */
  boolean test(Predicate<TermLeases> condition) {
    return getOr(false, condition::test);
  }

  /** As {@link #with}, without a result. */
  void run(Consumer<TermLeases> work) {
    with(
        term -> {
          work.accept(term);
          return null;
        });
  }

  /**
   * Counts a change that may bypass the table.
   *
   * @return the counter to decrement once the change is applied, or certainly never will be; null
   *     if the table has to track the change
   */
  @Nullable AtomicInteger countUntracked() {
    AtomicInteger counter = untracked;
    counter.incrementAndGet(); // first: a grant reads the counter after it has cleared isUnused
    if (isUnused && counter.equals(untracked)) { // otherwise a new term has begun
      return counter;
    }
    counter.decrementAndGet();
    return null;
  }

  /** As {@link #countUntracked}, for a tracked change that has looked up directory entries. */
  @Nullable AtomicInteger countUncertain() {
    if (untracked.get() == 0) {
      return null;
    }
    AtomicInteger counter = uncertain;
    counter.incrementAndGet();
    return counter;
  }

  private boolean tracksAllInFlight() {
    return untracked.get() == 0 && uncertain.get() == 0;
  }

  /** As {@link LeaseTable#isCurrent}, if the table tracks all changes in flight. */
  public boolean isCurrent(ReadSet read, Generation valid, long ledNanos) {
    return test(term -> tracksAllInFlight() && term.table.isCurrent(read, valid, ledNanos));
  }

  /** As {@link Grantor#grantRead}, if the table has tracked all changes since the read. */
  List<Lease> grantRead(TermLeases term, ReadSet read) {
    lock.lock();
    try {
      if (trackedFrom == null && tracksAllInFlight()) {
        trackedFrom = appliedIndex.getAsLong();
      }
      boolean isTracked = trackedFrom != null && read.index() >= trackedFrom;
      return isTracked ? term.grantor.grantRead(read) : List.of();
    } finally {
      lock.unlock();
    }
  }

  /** See {@link Contention#takeContended}; null if this server does not lead. */
  public @Nullable Set<SessionId> takeContended() {
    return with(term -> term.contention.takeContended());
  }

  /** See {@link Contention#contended}. */
  public List<SessionId> contended(Predicate<SessionId> filter) {
    return getOr(List.of(), term -> term.contention.contended(filter));
  }

  /** The highest sequence that a session has reported as clean in this term, or 0. */
  public long cleanSequence(SessionId id) {
    return getOr(0L, term -> term.sessions.cleanSequence(id));
  }
}
