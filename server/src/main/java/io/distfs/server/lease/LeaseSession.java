package io.distfs.server.lease;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Lease;
import org.jspecify.annotations.Nullable;

/** A session that takes leases, as its leader knows it. Not thread-safe. */
final class LeaseSession {
  final SessionId id;
  final Recalls recalls = new Recalls();

  /** By which its leases are noted; another one after they have lapsed. */
  int holder;

  int lapses;
  long heardNanos;

  /** It has released the write leases of its commands up to this sequence. */
  long clean;

  /** Its leases have lapsed, and it was not heard since. */
  boolean silent;

  /** The last lease with a number. */
  private @Nullable Lease lent;

  LeaseSession(SessionId id, long heardNanos) {
    this.id = id;
    this.heardNanos = heardNanos;
  }

  /** It gets a lease: a number that is on its way back was of an earlier one. */
  void granted(InodeId inode) {
    if (lent != null && lent.inode().equals(inode)) {
      lent = null;
    }
  }

  /** The lease that it has just got may be given back by this number, and no earlier one. */
  Lease lend(InodeId directory, long number) {
    Lease lease = Lease.lent(directory, number);
    lent = lease;
    return lease;
  }

  /** What it gives back unasked by this number; null if there is no such lease any more. */
  @Nullable InodeId returned(long number) {
    Lease last = lent;
    if (last == null || last.number() != number) {
      return null;
    }
    lent = null;
    return last.inode();
  }

  /** For how long it has been silent, or has owed a lease. */
  long lateNanos(long nowNanos) {
    return Math.max(nowNanos - heardNanos, recalls.owedNanos(nowNanos));
  }
}
