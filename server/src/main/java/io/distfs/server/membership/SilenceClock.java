package io.distfs.server.membership;

import io.distfs.shared.cluster.ClusterMap;
import io.distfs.shared.cluster.ServerInfo;
import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ClusterState;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures for how long the leader has watched each server be unresponsive. Time in which the
 * leader was itself paused does not count: after a suspend, every other server would look dead. Not
 * thread-safe.
 */
final class SilenceClock {
  private static final long TICK_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

  private Map<ServerId, Long> silentNanos = Map.of();
  private long lastNanos;

  /** Advances the clock; called about twice a second. */
  void tick(ClusterMap map, List<ClusterState.Member> reports, long nowNanos) {
    long passed = Math.min(TICK_NANOS_MAX, nowNanos - lastNanos);
    lastNanos = nowNanos;
    Map<ServerId, Long> next = new HashMap<>();
    for (ServerInfo server : map.servers()) {
      Long before = silentNanos.get(server.id());
      next.put(server.id(), before == null ? 0 : before + passed);
    }
    for (ClusterState.Member member : reports) {
      next.computeIfPresent(
          member.report().server(),
          (_, nanos) -> Math.min(nanos, TimeUnit.MILLISECONDS.toNanos(member.ageMillis())));
    }
    silentNanos = next;
  }

  Duration silence(ServerId server) {
    return Duration.ofNanos(silentNanos.getOrDefault(server, 0L));
  }

  /** Starts again from zero. */
  void reset() {
    silentNanos = Map.of();
  }
}
