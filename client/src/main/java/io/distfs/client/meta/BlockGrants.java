package io.distfs.client.meta;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.message.Result;
import io.distfs.shared.runtime.Scheduler;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Block ids of a session, and which of them are in use: taken, and neither named in a submitted
 * command nor given up. Grants below all of those may close, because commands apply in the order in
 * which they were submitted. Thread-safe.
 */
final class BlockGrants {
  /** So that one renewal covers all that a fault or a command gives up. */
  private static final long RENEWAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * A server may hold a block of an open grant that no row references, unknown to the client: a
   * failing disk undoes deletions. Only the grant's end lets the sweep remove it, and a drain end.
   */
  private static final long USED_NANOS_MAX = TimeUnit.MINUTES.toNanos(5);

  private final ReentrantLock lock = Scheduler.current().newLock();
  private final IdGrants ids;

  @GuardedBy("lock")
  private final TreeSet<Long> inUse = new TreeSet<>();

  /**
   * The highest id that was given up or is old, and whose grant may be open; 0 if there is none.
   */
  @GuardedBy("lock")
  private long givenUp;

  @GuardedBy("lock")
  private long renewalDueNanos;

  /** The highest id that was taken since the last renewal for age; 0 if there is none. */
  @GuardedBy("lock")
  private long used;

  @GuardedBy("lock")
  private OptionalLong usedSinceNanos = OptionalLong.empty();

  /**
   * Of the grants whose IDs are unused or in use, by their first ID. Only a scoped key gets any.
   */
  @GuardedBy("lock")
  private final TreeMap<Long, ByteString> tickets = new TreeMap<>();

  BlockGrants(IdGrants ids) {
    this.ids = ids;
  }

  /** The grants themselves. */
  IdGrants ids() {
    return ids;
  }

  /** The next block id, in use from now on; empty if none is left. */
  OptionalLong take() {
    lock.lock();
    try {
      OptionalLong id = ids.take();
      if (id.isPresent()) {
        used = id.getAsLong();
        inUse.add(used);
      }
      return id;
    } finally {
      lock.unlock();
    }
  }

  /** Keeps the ticket of a grant, if it has one, before any of its IDs is taken. */
  void noteTicket(Result.Granted grant) {
    if (grant.ticket().length() == 0) {
      return;
    }
    lock.lock();
    try {
      Long oldestNeeded = tickets.floorKey(closeBelow());
      if (oldestNeeded != null) {
        tickets.headMap(oldestNeeded).clear();
      }
      tickets.put(grant.first(), grant.ticket());
    } finally {
      lock.unlock();
    }
  }

  /** The ticket of an ID that is in use; empty if there is none. */
  ByteString ticketOf(long id) {
    lock.lock();
    try {
      Map.Entry<Long, ByteString> grant = tickets.floorEntry(id);
      return grant == null ? ByteString.EMPTY : grant.getValue();
    } finally {
      lock.unlock();
    }
  }

  /** The id stands in a submitted command, or never will. */
  void retire(long id) {
    lock.lock();
    try {
      inUse.remove(id);
    } finally {
      lock.unlock();
    }
  }

  /** As {@link #retire}, of a block that servers may hold although no command references it. */
  void giveUp(long id, long nowNanos) {
    lock.lock();
    try {
      inUse.remove(id);
      renewalDueNanos = givenUp == 0 ? nowNanos + RENEWAL_NANOS : renewalDueNanos;
      givenUp = Math.max(givenUp, id);
    } finally {
      lock.unlock();
    }
  }

  /**
   * If it is time to close the grant of a block that was given up or is old, drops the unused ids.
   * Returns the first id above all grants then, or else 0.
   */
  long beginRenewal(long nowNanos) {
    lock.lock();
    try {
      if (!isRenewalDue(nowNanos) || !ids.discard()) {
        return 0;
      }
      renewalDueNanos = nowNanos + RENEWAL_NANOS; // for another try
      return ids.peek();
    } finally {
      lock.unlock();
    }
  }

  /** Whether {@link #beginRenewal} has anything to do. */
  boolean isRenewalDue(long nowNanos) {
    lock.lock();
    try {
      ageUsedIds(nowNanos);
      return givenUp != 0 && nowNanos - renewalDueNanos >= 0 && inUse.isEmpty();
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void ageUsedIds(long nowNanos) {
    if (used == 0) {
      return;
    }
    if (usedSinceNanos.isEmpty()) {
      usedSinceNanos = OptionalLong.of(nowNanos);
    } else if (nowNanos - usedSinceNanos.getAsLong() >= USED_NANOS_MAX) {
      givenUp = Math.max(givenUp, used);
      renewalDueNanos = nowNanos;
      used = 0;
      usedSinceNanos = OptionalLong.empty();
    }
  }

  /** All grants below an id are closed, and none goes beyond it. */
  void renewed(long end) {
    lock.lock();
    try {
      givenUp = givenUp < end ? 0 : givenUp;
    } finally {
      lock.unlock();
    }
  }

  /** No id below this one will be named by a command submitted later; 0 if nothing is known. */
  long closeBelow() {
    lock.lock();
    try {
      return inUse.isEmpty() ? ids.peek() : inUse.first();
    } finally {
      lock.unlock();
    }
  }
}
