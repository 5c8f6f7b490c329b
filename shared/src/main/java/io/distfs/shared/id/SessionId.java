package io.distfs.shared.id;

import io.distfs.shared.Supported;

/** Identifier of a client session, assigned by the replicated state machine, never reused. */
@Supported
public record SessionId(long value) implements Comparable<SessionId> {
  /** The author of commands that no client sent (expiry, orphan collection). */
  public static final SessionId SYSTEM = new SessionId(0);

  @Override
  public int compareTo(SessionId other) {
    return Long.compare(value, other.value);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SessionId id && id.value == value;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(value);
  }

  @Override
  public String toString() {
    return Long.toString(value);
  }
}
