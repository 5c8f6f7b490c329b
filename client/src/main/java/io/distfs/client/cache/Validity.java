package io.distfs.client.cache;

import io.distfs.client.clock.ClientClock;
import io.distfs.shared.id.InodeId;

/** Whether something learned about an inode may still be believed. Thread-safe. */
@FunctionalInterface
public interface Validity {
  /** Whether it may now, if the question for it was sent at that time, in the client's nanos. */
  boolean holds(InodeId inode, long askedNanos);

  /** Whether what holds is true, and not merely young. */
  default boolean isByLease() {
    return false;
  }

  /** For a fixed time after asking. */
  static Validity ofNanos(ClientClock clock, long nanos) {
    return (_, askedNanos) -> clock.nanos() - askedNanos < nanos;
  }
}
