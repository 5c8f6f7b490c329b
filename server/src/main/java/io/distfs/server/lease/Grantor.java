package io.distfs.server.lease;

import io.distfs.rules.row.Written;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLease.Wanted;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.Lease;
import java.util.ArrayList;
import java.util.List;

/**
 * Joins policy and safety. The {@link GrantPolicy} and the {@link LeaseBudget} remove inodes from a
 * request, and the {@link LeaseTable} decides on the rest. Not thread-safe.
 */
final class Grantor {
  private final LeaseSessions sessions;
  private final LeaseTable table;
  private final LeaseBudget budget;
  private final GrantPolicy policy;

  Grantor(LeaseSessions sessions, LeaseTable table, LeaseBudget budget, GrantPolicy policy) {
    this.sessions = sessions;
    this.table = table;
    this.budget = budget;
    this.policy = policy;
  }

  /** The inodes of a query's response that the policy wants leased. */
  ReadSet selectForQuery(ReadSet read, long nowNanos) {
    SessionId by = read.session();
    List<InodeId> selected = new ArrayList<>(read.inodes());
    selected.removeIf(inode -> policy.withholdsFromQuery(by, inode, holds(by, inode), nowNanos));
    return read.with(selected);
  }

  /** The inodes of an outcome that the policy wants leased. Recalls the leases on the others. */
  ReadSet selectForOutcome(Change change, ReadSet read, long nowNanos) {
    List<InodeId> selected = new ArrayList<>(read.inodes());
    for (InodeId inode : policy.withheldFromOutcome(change, nowNanos)) {
      if (selected.remove(inode) && holds(change.session(), inode)) {
        table.outbox.recall(change.session(), inode, AwaitRecall.Kind.DROP, nowNanos);
      }
    }
    return read.with(selected);
  }

  private boolean holds(SessionId id, InodeId inode) {
    LeaseSession session = sessions.get(id);
    return session != null && table.holders.has(inode, session.readLeases);
  }

  List<Lease> grantRead(ReadSet read) {
    LeaseSession session = sessions.live(read.session());
    if (session == null) {
      return List.of();
    }
    List<Lease> leases = new ArrayList<>(read.inodes().size());
    for (InodeId inode : read.inodes()) {
      if (!policy.withholdsRead(session.id, inode)
          && budget.hasSpaceFor(session)
          && table.grantRead(session, inode, read.index())) {
        leases.add(new Lease(inode, Lease.Kind.READ));
      }
    }
    return List.copyOf(leases);
  }

  /** See {@link LeaseTable#grantWrite}. */
  List<Lease> grantWrite(List<Lease> granted, Written recorded, long nowNanos) {
    SessionId by = recorded.session();
    List<InodeId> selected = new ArrayList<>(recorded.inodes());
    selected.removeIf(inode -> policy.withholdsWrite(by, inode, nowNanos));
    return table.grantWrite(granted, new Written(by, recorded.sequence(), selected), nowNanos);
  }

  /** See {@link LeaseTable#isCleanOrRecall}. */
  boolean isCleanOrRecall(SessionId reader, InodeId inode, long nowNanos) {
    boolean isClean = table.isCleanOrRecall(reader, inode, nowNanos);
    if (!isClean) {
      policy.queryWaits(reader, inode, nowNanos);
    }
    return isClean;
  }

  /** Whether a change is {@linkplain LeaseTable#isFree free}. Otherwise it recalls the leases. */
  boolean isFreeOrRecall(WriteSet change, long nowNanos) {
    boolean isFree = table.isFree(change, nowNanos);
    if (!isFree) {
      table.recall(change, nowNanos);
      change.inodes().forEach(one -> policy.changeWaits(change.session(), one.inode(), nowNanos));
    }
    return isFree;
  }

  /** Whether a change should let another session go first. */
  boolean shouldYield(SessionId by, List<Wanted> inodes) {
    return inodes.stream()
        .map(Wanted::inode)
        .anyMatch(inode -> table.inFlight.hasOthers(by, inode) || policy.delaysChange(by, inode));
  }

  /** See {@link LeaseTable#applied}. */
  void applied(Change change, long index) {
    table.applied(change, index);
    change.touched().forEach(one -> policy.changeApplied(change.session(), one.inode()));
  }

  /** See {@link LeaseTable#flushed}. */
  void flushed(Written flush, long index) {
    table.flushed(flush, index);
    flush.inodes().forEach(policy::writeLeaseUsed);
  }
}
