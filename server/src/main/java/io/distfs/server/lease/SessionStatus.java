package io.distfs.server.lease;

import io.distfs.shared.id.SessionId;
import java.util.List;

/** The leader's verdicts on sessions, as far as leases depend on them. Thread-safe. */
public interface SessionStatus {
  /** Whether the session has timed out, and only keeps its write leases and locks. */
  boolean isStale(SessionId session);

  /** The sessions that the leader has decided to end, and that still exist. */
  List<SessionId> revoked();

  /** Decides that a session ends because its mount can no longer use it. */
  void abandoned(SessionId session);
}
