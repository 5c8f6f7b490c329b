package io.distfs.server.lease;

import io.distfs.server.lease.LeaseHolders.Holder;
import io.distfs.server.lease.LeaseHolders.Usage;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.AwaitRecall;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Bounds the lease table: it recalls the leases that clients have evicted and, when the table is
 * nearly full, those of the largest holders. Confined to the lock of its {@link LeaseTable}.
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
  private final Collection<LeaseSession> sessions;
  private final LeaseHolders holders;
  private final Outbox outbox;

  /** Those at the last tick, and the optional ones since. */
  private long openRecalls;

  private long evictionCount;

  /** The table is full when it reaches either. */
  record Limits(int leases, long bytes) {
    static final Limits OF_HEAP = new Limits(1 << 30, Runtime.getRuntime().maxMemory() / 100 * 18);
  }

  LeaseBudget(
      Limits limits, Collection<LeaseSession> sessions, LeaseHolders holders, Outbox outbox) {
    this.limits = limits;
    this.sessions = sessions;
    this.holders = holders;
    this.outbox = outbox;
  }

  boolean hasRoomFor(LeaseSession session) {
    double fill = fill(holders.total());
    if (session.isReadOnly) {
      return fill < 1 && fill(holders.readOnly()) < READ_ONLY_SHARE;
    }
    return fill < 1
        || (fill < 1 + RESERVE && fill(session.holder.usage) < RESERVE / sessions.size());
  }

  /** See {@link LeaseTable#evicted}. */
  boolean evicted(LeaseSession session, List<InodeId> inodes, long nowNanos) {
    if (openRecalls >= OPEN_RECALLS_MAX) {
      return false;
    }
    long before = outbox.count();
    for (InodeId inode : inodes) {
      if (holders.has(inode, session.holder)) {
        outbox.recall(session, inode, AwaitRecall.Kind.DROP, nowNanos);
      }
    }
    openRecalls += outbox.count() - before;
    evictionCount += outbox.count() - before;
    return true;
  }

  /** Recalls leases that no change waits for yet; false if too many recalls are open. */
  boolean recallEarly(List<LeaseSession> readers, InodeId inode, long nowNanos) {
    if (openRecalls >= OPEN_RECALLS_MAX) {
      return false;
    }
    long before = outbox.count();
    readers.forEach(reader -> outbox.recallForChange(reader, inode, false, nowNanos));
    openRecalls += outbox.count() - before;
    return true;
  }

  /** The recalls that clients have asked for. */
  long evictionCount() {
    return evictionCount;
  }

  void tick(long nowNanos) {
    openRecalls = sessions.stream().mapToLong(session -> session.recalls.size()).sum();
    if (fill(holders.total()) > NEARLY_FULL) {
      recallFromLargest(sessions.stream(), nowNanos);
    } else if (fill(holders.readOnly()) > NEARLY_FULL * READ_ONLY_SHARE) {
      recallFromLargest(sessions.stream().filter(session -> session.isReadOnly), nowNanos);
    }
  }

  /** Holders of similar size share the work, so that one slow client does not stall it. */
  private void recallFromLargest(Stream<LeaseSession> among, long nowNanos) {
    List<Holder> largest =
        among
            .flatMap(session -> Stream.of(session.holder, session.contentHolder))
            .sorted(Comparator.comparingDouble(holder -> -fill(holder.usage)))
            .limit(HOLDERS_PER_TICK)
            .toList();
    for (Holder holder : largest) {
      if (fill(holder.usage) > fill(largest.getFirst().usage) / 2) {
        for (InodeId inode : holders.next(holder, WINDOW - holder.session.recalls.size())) {
          outbox.recall(holder.session, inode, AwaitRecall.Kind.DROP, nowNanos);
        }
      }
    }
  }

  private double fill(Usage usage) {
    return Math.max((double) usage.leases / limits.leases, (double) usage.bytes / limits.bytes);
  }
}
