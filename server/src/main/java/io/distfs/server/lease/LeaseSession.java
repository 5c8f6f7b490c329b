package io.distfs.server.lease;

import io.distfs.shared.id.SessionId;

/** A session that takes leases, as its leader knows it. Not thread-safe. */
final class LeaseSession {
  final SessionId id;
  final boolean isReadOnly;
  final Recalls recalls = new Recalls();

  /** Its read leases. */
  final LeaseHolders.Holder holder = new LeaseHolders.Holder(this);

  /** As {@link #holder} for its content leases, which cover a file's bytes but no attributes. */
  final LeaseHolders.Holder contentHolder = new LeaseHolders.Holder(this);

  boolean takesContentLeases;

  int lapses;
  long heardNanos;

  /** It has released the write leases of its commands up to this sequence. */
  long clean;

  /** How many flush requests it has confirmed. */
  long flushes;

  /** Its leases have lapsed, and it was not heard since. */
  boolean silent;

  LeaseSession(SessionId id, boolean isReadOnly, long heardNanos) {
    this.isReadOnly = isReadOnly;
    this.id = id;
    this.heardNanos = heardNanos;
  }

  /** For how long it has been silent, or has owed a lease. */
  long lateNanos(long nowNanos) {
    return Math.max(nowNanos - heardNanos, recalls.owedNanos(nowNanos));
  }
}
