package io.distfs.server.session;

import io.distfs.rules.row.Limits;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.SessionId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** When stale sessions end although no other session conflicts with them. Stateless. */
final class StaleLimits {
  static final Duration AGE_MAX = Duration.ofHours(24);

  /** Leaves 512 slots for the mounts that start before the next round. */
  static final int SESSIONS_MAX = Limits.SESSIONS_MAX / 8 * 7;

  private StaleLimits() {}

  /**
   * The sessions to end now, oldest first, each with the reason.
   *
   * @param stale since when each is stale
   * @param sessions number of all sessions, stale or not
   * @param spaceIsShort ends one per call: what that one held may be enough
   */
  static Map<SessionId, String> exceeded(
      Map<SessionId, Timestamp> stale, Timestamp now, long sessions, boolean spaceIsShort) {
    Map<SessionId, String> ending = new LinkedHashMap<>();
    for (var entry : stale.entrySet().stream().sorted(Map.Entry.comparingByValue()).toList()) {
      if (now.seconds() - entry.getValue().seconds() >= AGE_MAX.toSeconds()) {
        ending.put(entry.getKey(), "it has been stale for " + AGE_MAX.toHours() + " hours");
      } else if (sessions - ending.size() > SESSIONS_MAX) {
        ending.put(entry.getKey(), "session slots are running short");
      } else if (spaceIsShort && ending.isEmpty()) {
        ending.put(entry.getKey(), "free space is running short");
      }
    }
    return ending;
  }
}
