package io.distfs.client.meta;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * The pause between two rounds of probes for the leader. It grows with the number of sessions, so
 * that a server gets a few hundred probes a second from all clients together, and a few mounts
 * still notice an election within 30 ms. Stateless.
 */
final class SearchPace {
  private static final long MILLIS_MIN = 30;
  private static final long MILLIS_MAX = 1000;
  private static final long MILLIS_PER_SESSION = 5;
  private static final int DOUBLINGS_MAX = 6;
  private static final int ROUNDS_PER_MILLI = 4;
  private static final long MILLIS_PER_UNINFORMED_ROUND = 15;

  private SearchPace() {}

  /**
   * Between half and all of a backoff that doubles up to its cap.
   *
   * @param rounds in vain so far. They slowly raise the cap too
   * @param sessions 0 if the client has never learned it. It may then be one of a fleet that starts
   *     together, so the cap rises faster
   */
  static Duration pause(int rounds, int sessions, RandomGenerator random) {
    long share =
        sessions == 0 ? rounds * MILLIS_PER_UNINFORMED_ROUND : sessions * MILLIS_PER_SESSION;
    long cap = Math.clamp(Math.max(rounds / ROUNDS_PER_MILLI, share), MILLIS_MIN, MILLIS_MAX);
    long millis = Math.min(cap, MILLIS_MIN << Math.min(rounds, DOUBLINGS_MAX));
    return Duration.ofMillis(random.nextLong(millis / 2, millis + 1));
  }
}
