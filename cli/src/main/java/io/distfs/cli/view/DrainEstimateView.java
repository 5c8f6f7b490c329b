package io.distfs.cli.view;

import io.distfs.shared.id.ServerId;
import io.distfs.shared.message.ServerRequest;
import java.util.Map;
import java.util.TreeMap;

/** The result of {@code distfs servers drain --dry-run}. Immutable. */
public record DrainEstimateView(ServerId server, ServerRequest.DrainEstimate estimate) {
  /** About a gigabit link or one hard disk; used until the leader has measured a repair. */
  private static final long ASSUMED_BYTES_PER_SECOND = 100L << 20;

  /** For people. */
  public String text() {
    return "Draining server %s would move %s: about %s at %s/s (%s).%n"
        .formatted(
            server,
            Units.bytes(estimate.bytes()),
            Units.duration(seconds()),
            Units.bytes(rate()),
            estimate.bytesPerSecond() == 0 ? "assumed" : "the rate of the last repair");
  }

  /** For {@code --json}. */
  public Map<String, Object> json() {
    return new TreeMap<>(
        Map.of("possible", true, "bytesLeft", estimate.bytes(), "secondsLeft", seconds()));
  }

  private long seconds() {
    return Math.ceilDiv(estimate.bytes(), rate());
  }

  private long rate() {
    return estimate.bytesPerSecond() == 0 ? ASSUMED_BYTES_PER_SECOND : estimate.bytesPerSecond();
  }
}
