package io.distfs.server.membership;

import io.distfs.shared.id.ServerId;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The servers whose promotion has failed lately. One that reports but cannot catch up would
 * otherwise be chosen again and again, and keep the vote vacant and all other steps waiting.
 * Thread-safe.
 */
final class PromotionBackoff {
  static final Duration PAUSE = Duration.ofSeconds(30);

  private final Map<ServerId, Long> failedNanos = new ConcurrentHashMap<>();

  void failed(Membership.Step step, long nowNanos) {
    if (step instanceof Membership.Step.MoveVote move) {
      failedNanos.put(move.to(), nowNanos);
    } else if (step instanceof Membership.Step.Vote vote) {
      vote.newcomers().forEach(server -> failedNanos.put(server, nowNanos));
    }
  }

  /** Those of the servers that may be tried now. */
  Set<ServerId> due(Set<ServerId> servers, long nowNanos) {
    failedNanos.values().removeIf(since -> nowNanos - since >= PAUSE.toNanos());
    return servers.stream().filter(id -> !failedNanos.containsKey(id)).collect(Collectors.toSet());
  }
}
