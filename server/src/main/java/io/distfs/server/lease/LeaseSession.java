package io.distfs.server.lease;

import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.AwaitRecall.Recall;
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

  /** Its leases have lapsed, and it was not heard since. */
  boolean silent;

  /** The recall that it may answer unasked: that of the last lease with a number. */
  private @Nullable Recall lent;

  LeaseSession(SessionId id, long heardNanos) {
    this.id = id;
    this.heardNanos = heardNanos;
  }

  /** It gets a lease: a number that is on its way back was of an earlier one. */
  void granted(Lease lease) {
    if (lease.number() != 0) {
      lent = new Recall(lease.number(), lease.inode(), AwaitRecall.Kind.DROP);
    } else if (lent != null && lent.inode().equals(lease.inode())) {
      lent = null;
    }
  }

  /** What it has given back by this number, asked or not; null if that counts no more. */
  @Nullable Recall givenBack(long number) {
    Recall unasked = lent;
    if (unasked == null || unasked.number() != number) {
      return recalls.done(number);
    }
    lent = null;
    return unasked;
  }

  /** For how long it has been silent, or has owed a lease. */
  long lateNanos(long nowNanos) {
    return Math.max(nowNanos - heardNanos, recalls.owedNanos(nowNanos));
  }
}
