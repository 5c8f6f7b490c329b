package io.distfs.server.lease;

import io.distfs.shared.id.SessionId;

/** What the leader knows of one session that takes leases. Not thread-safe. */
final class LeaseSession {
  final SessionId id;
  final boolean isReadOnly;
  final OpenRecalls recalls = new OpenRecalls();
  final LeaseHolders.Holder readLeases;

  /** They cover a file's bytes but no attributes. */
  final LeaseHolders.Holder contentLeases;

  long keepAliveNanos;

  /** As of its last keep-alive: a take-over can replace the mount's version in both directions. */
  boolean takesRecallReasons;

  /** Its read leases have expired, and no keep-alive has come since. */
  boolean isExpired;

  /** Each expiry begins a new generation. */
  int expiryCount;

  /** It has released the write leases of its commands up to this sequence. */
  long cleanSequence;

  /** How many flush requests it has confirmed. */
  long flushCount;

  LeaseSession(SessionId id, boolean isReadOnly, long keepAliveNanos) {
    this.id = id;
    this.isReadOnly = isReadOnly;
    this.readLeases = new LeaseHolders.Holder(id, isReadOnly);
    this.contentLeases = new LeaseHolders.Holder(id, isReadOnly);
    this.keepAliveNanos = keepAliveNanos;
  }

  /** The age of its last keep-alive or of its oldest open recall, whichever is greater. */
  long lateNanos(long nowNanos) {
    return Math.max(nowNanos - keepAliveNanos, recalls.oldestNanos(nowNanos));
  }
}
