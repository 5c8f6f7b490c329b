package io.distfs.server.lease;

import io.distfs.server.lease.LeaseHolders.Holder;
import io.distfs.server.lease.LeaseHolders.Usage;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLease.Wanted;
import io.distfs.shared.message.AwaitRecall;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Bounds the lease table: it recalls the leases that clients have evicted and, when the table is
 * nearly full, those of the largest holders. Not thread-safe.
 */
final class LeaseBudget {
  /** Recalls start at this part of a limit, so that grants seldom have to stop. */
  private static final double NEARLY_FULL = 7.0 / 8;

  private static final double READ_ONLY_SHARE = 0.5;

  /** The part beyond the limit for sessions with few leases, so that others cannot starve them. */
  private static final double RESERVE = 1.0 / 8;

  /** Open recalls of one large holder. A recall that a change waits for queues behind them. */
  private static final int WINDOW = AwaitRecall.RECALLS_MAX;

  private static final int HOLDERS_PER_TICK = 8;

  /** With so many open recalls, of about 200 bytes each, reports of evictions have to wait. */
  static final int OPEN_RECALLS_MAX = 32_768;

  private final Limits limits;
  private final LeaseSessions sessions;
  private final LeaseTable table;
  private final LeaseHolders holders;
  private final RecallOutbox outbox;

  /** Those at the last tick, and the optional ones since. */
  private long openRecalls;

  private long evictionCount;

  /** The table is full when it reaches either. */
  record Limits(int leases, long bytes) {
    static final Limits OF_HEAP = new Limits(1 << 30, Runtime.getRuntime().maxMemory() / 100 * 18);
  }

  LeaseBudget(Limits limits, LeaseSessions sessions, LeaseTable table) {
    this.limits = limits;
    this.sessions = sessions;
    this.table = table;
    this.holders = table.holders;
    this.outbox = table.outbox;
  }

  boolean hasSpaceFor(LeaseSession session) {
    double fill = fill(holders.total());
    if (session.isReadOnly) {
      return fill < 1 && fill(holders.readOnly()) < READ_ONLY_SHARE;
    }
    return fill < 1
        || (fill < 1 + RESERVE && fill(session.readLeases.usage) < RESERVE / sessions.all().size());
  }

  /** Recalls leases that a session no longer uses; false if it has to report them again later. */
  boolean evicted(SessionId id, List<InodeId> inodes, long nowNanos) {
    LeaseSession session = sessions.get(id);
    if (session == null) {
      return true;
    }
    if (openRecalls >= OPEN_RECALLS_MAX) {
      return false;
    }
    long before = outbox.count();
    for (InodeId inode : inodes) {
      if (holders.has(inode, session.readLeases)) {
        outbox.recall(id, inode, AwaitRecall.Kind.DROP, nowNanos);
      }
    }
    openRecalls += outbox.count() - before;
    evictionCount += outbox.count() - before;
    return true;
  }

  /**
   * Recalls the read leases of others on an inode that a session may change soon. As that is a
   * guess, it leaves writers and late sessions alone, and the policy does not hear of it.
   *
   * @return whether a release is worth waiting for
   */
  boolean recallEarly(SessionId by, InodeId inode, long nowNanos) {
    List<SessionId> readers = table.readers(by, inode, false);
    if (readers.isEmpty()
        || table.writers.other(by, inode) != null
        || readers.stream().anyMatch(reader -> sessions.isLate(reader, nowNanos))
        || openRecalls >= OPEN_RECALLS_MAX) {
      return false;
    }
    long before = outbox.count();
    readers.forEach(
        reader -> outbox.recallForChange(reader, new Wanted(inode, false), false, nowNanos));
    openRecalls += outbox.count() - before;
    return true;
  }

  /** The recalls of this term, except those that clients have asked for. */
  long recallCount() {
    return outbox.count() - evictionCount;
  }

  void tick(long nowNanos) {
    openRecalls = sessions.all().stream().mapToLong(session -> session.recalls.size()).sum();
    if (fill(holders.total()) > NEARLY_FULL) {
      recallFromLargest(sessions.all().stream(), nowNanos);
    } else if (fill(holders.readOnly()) > NEARLY_FULL * READ_ONLY_SHARE) {
      recallFromLargest(sessions.all().stream().filter(session -> session.isReadOnly), nowNanos);
    }
  }

  /** Holders of similar size share the work, so that one slow client does not stall it. */
  private void recallFromLargest(Stream<LeaseSession> among, long nowNanos) {
    List<Holder> largest =
        among
            .flatMap(session -> Stream.of(session.readLeases, session.contentLeases))
            .sorted(Comparator.comparingDouble(holder -> -fill(holder.usage)))
            .limit(HOLDERS_PER_TICK)
            .toList();
    for (Holder holder : largest) {
      if (fill(holder.usage) > fill(largest.getFirst().usage) / 2) {
        int open = Objects.requireNonNull(sessions.get(holder.session)).recalls.size();
        for (InodeId inode : holders.next(holder, WINDOW - open)) {
          outbox.recall(holder.session, inode, AwaitRecall.Kind.DROP, nowNanos);
        }
      }
    }
  }

  private double fill(Usage usage) {
    return Math.max((double) usage.leases / limits.leases, (double) usage.bytes / limits.bytes);
  }
}
