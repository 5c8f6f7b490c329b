package io.distfs.server.lease;

import io.distfs.shared.error.Errno;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.transport.Responder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Holds a query until other sessions have committed their dirty changes of the inodes that it has
 * read. Thread-safe; never blocks.
 */
public final class QueryGate {
  private static final int WAITING_MAX = 16_384;

  /** By then the client has repeated its query. */
  private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  private final Leases leases;
  private final LongSupplier nanoClock;
  private final Runnable requestRound;
  private final WaitQueue<HeldQuery> waiting = new WaitQueue<>(WAITING_MAX);

  /**
   * A query that waits.
   *
   * @param dirty the inodes that were not yet seen clean. A writer that dirties one again is not
   *     awaited again, or the query might never end
   */
  private record HeldQuery(
      SessionId session,
      List<InodeId> dirty,
      Responder responder,
      Runnable reread,
      long sinceNanos) {}

  QueryGate(Leases leases, LongSupplier nanoClock, Runnable requestRound) {
    this.leases = leases;
    this.nanoClock = nanoClock;
    this.requestRound = requestRound;
  }

  /**
   * Holds a query if what it has read may be stale; false if the caller may respond with that.
   *
   * @param reread runs once the writers have committed
   */
  public boolean hold(ReadSet read, Responder responder, Runnable reread) {
    long now = nanoClock.getAsLong();
    if (leases.isUnused() || leases.test(term -> isUpToDate(term, read, now))) {
      return false;
    }
    var query =
        new HeldQuery(read.session(), new ArrayList<>(read.inodes()), responder, reread, now);
    if (waiting.addInOwnLane(query)) {
      requestRound.run(); // sends the recalls
    } else {
      responder.fail(Errno.EAGAIN, WAITING_MAX + " queries wait for lease recalls; try again");
    }
    return true;
  }

  /** A writer may have committed and released between the read and this check. */
  private static boolean isUpToDate(TermLeases term, ReadSet read, long nowNanos) {
    boolean isClean = true;
    for (InodeId inode : read.inodes()) {
      isClean &= term.grantor.isCleanOrRecall(read.session(), inode, nowNanos);
    }
    return isClean && term.table.isUnchanged(read);
  }

  /** One round. One thread at a time. */
  void retry(long nowNanos) {
    waiting.retry(query -> finish(query, nowNanos));
  }

  private boolean finish(HeldQuery query, long nowNanos) {
    if (leases.test(term -> isClean(term, query, nowNanos))) {
      query.reread.run();
    } else if (nowNanos - query.sinceNanos > WAIT_NANOS_MAX) {
      query.responder.fail(Errno.EAGAIN, "a mount has not yet committed its changes; try again");
    } else {
      return false;
    }
    return true;
  }

  private static boolean isClean(TermLeases term, HeldQuery query, long nowNanos) {
    query.dirty.removeIf(inode -> term.grantor.isCleanOrRecall(query.session, inode, nowNanos));
    return query.dirty.isEmpty();
  }

  /** This server no longer leads. */
  void redirectAll() {
    waiting.takeIf(_ -> true).forEach(query -> query.responder.redirect(null));
  }
}
