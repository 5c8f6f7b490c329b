package io.distfs.integration.harness;

import io.distfs.integration.harness.TestHosts.Host;

/** Limits what a test host sends, until closed. */
public final class Throttle implements AutoCloseable {
  private final Host host;

  private Throttle(Host host) {
    this.host = host;
  }

  /** Starts a token bucket on the host's interface. */
  public static Throttle of(Host host, int megabitsPerSecond) {
    host.ok(
        "sh",
        "-c",
        "tc qdisc add dev eth0 root tbf rate %dmbit burst 64k latency 50ms"
            .formatted(megabitsPerSecond));
    return new Throttle(host);
  }

  /** Bytes sent since it started, packet headers included. */
  public long sentBytes() {
    return Long.parseLong(
        host.ok("sh", "-c", "tc -s qdisc show dev eth0 | awk '/Sent/ { print $2 }'").strip());
  }

  @Override
  public void close() {
    host.ok("tc", "qdisc", "del", "dev", "eth0", "root");
  }
}
