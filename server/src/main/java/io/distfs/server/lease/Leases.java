package io.distfs.server.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.Lease;
import io.distfs.shared.runtime.Scheduler;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The {@link LeaseTable} of the term in which this server leads, for many threads. What was begun
 * with the table of one term ends with that one, or not at all. Thread-safe.
 *
 * <p>As long as nobody takes leases, changes go by without a look at the table, and are only
 * counted. Once somebody does, no lease is given before those under way have landed, nor of what
 * was read before.
 */
public final class Leases {
  private final LongSupplier appliedIndex;
  private final Predicate<SessionId> isStale;
  private final ReentrantLock lock = Scheduler.current().newLock();

  @GuardedBy("lock")
  private @Nullable LeaseTable table;

  /** From this log index on the table has seen all changes; null if it is not known yet. */
  @GuardedBy("lock")
  private @Nullable Long seenFrom;

  private volatile boolean quiet;

  /** Changes under way that the table has not seen; a counter for each term. */
  private volatile AtomicInteger unseen = new AtomicInteger();

  /** Changes under way that looked names up while unseen ones may have changed just those. */
  private volatile AtomicInteger misled = new AtomicInteger();

  Leases(LongSupplier appliedIndex, Predicate<SessionId> isStale) {
    this.appliedIndex = appliedIndex;
    this.isStale = isStale;
  }

  boolean isStale(SessionId session) {
    return isStale.test(session);
  }

  /** This server begins to lead, with a table of its own; or leads no more, with none. */
  void become(@Nullable LeaseTable next) {
    lock.lock();
    try {
      table = next;
      quiet = false;
      seenFrom = null;
      unseen = new AtomicInteger();
      misled = new AtomicInteger();
    } finally {
      lock.unlock();
    }
  }

  /** Whether nobody takes leases, nor may have changed anything. */
  boolean isQuiet() {
    return quiet;
  }

  /** Does some short work that waits for nothing; null if this server does not lead. */
  public <T> @Nullable T with(Function<LeaseTable, @Nullable T> work) {
    lock.lock();
    try {
      LeaseTable now = table;
      if (now == null) {
        return null;
      }
      T result = work.apply(now);
      boolean nobody = now.isQuiet();
      if (!nobody && quiet) {
        seenFrom = null;
      }
      quiet = nobody;
      return result;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Counts a change that need not be seen.
   *
   * @return the counter, to be counted down when the change has landed or certainly never will;
   *     null if the table has to see it
   */
  @Nullable AtomicInteger passUnseen() {
    AtomicInteger counter = unseen;
    counter.incrementAndGet(); // first: whoever ends the quiet looks at the counter after that
    if (quiet && counter.equals(unseen)) { // the very one: a new term has its own
      return counter;
    }
    counter.decrementAndGet();
    return null;
  }

  /** As {@link #passUnseen}, of a change that the table sees and that looks names up. */
  @Nullable AtomicInteger countMisled() {
    if (unseen.get() == 0) {
      return null;
    }
    AtomicInteger counter = misled;
    counter.incrementAndGet();
    return counter;
  }

  public long leaseCount() {
    return Objects.requireNonNullElse(with(LeaseTable::leaseCount), 0);
  }

  public long recallCount() {
    return Objects.requireNonNullElse(with(LeaseTable::recallCount), 0L);
  }

  /** As {@link LeaseTable#isCurrent}, where the table has seen all that is under way. */
  public boolean isCurrent(Told told, Generation sureOf, long ledNanos) {
    Boolean current =
        with(
            now -> unseen.get() == 0 && misled.get() == 0 && now.isCurrent(told, sureOf, ledNanos));
    return current != null && current;
  }

  /** As {@link LeaseTable#look}, where the table has seen all changes since that index. */
  List<Lease> look(LeaseTable by, Told told, long nowNanos) {
    lock.lock();
    try {
      Long from = seenFrom;
      if (from == null && unseen.get() == 0 && misled.get() == 0) {
        from = appliedIndex.getAsLong();
        seenFrom = from;
      }
      return from == null || told.index() < from ? List.of() : by.look(told, nowNanos);
    } finally {
      lock.unlock();
    }
  }
}
