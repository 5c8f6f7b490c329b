package io.distfs.server.lease;

import io.distfs.shared.id.SessionId;
import java.time.Duration;
import java.util.List;

/** Terms that begin at time 0 after log index 100, with the product's policy. */
final class Terms {
  static final LeaseTimes TIMES = LeaseTimes.of(Duration.ofSeconds(20));

  private Terms() {}

  static TermLeases begin(long term, List<SessionId> inherited, LeaseBudget.Limits limits) {
    return begin(new LeaseSessions(term, inherited, TIMES, _ -> false, 0), limits);
  }

  static TermLeases begin(LeaseSessions sessions, LeaseBudget.Limits limits) {
    return new TermLeases(sessions, 100, new FairGrantPolicy(), limits, 0);
  }
}
