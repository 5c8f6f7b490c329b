package io.distfs.client.meta;

import io.distfs.shared.cluster.HostPort;
import io.distfs.shared.runtime.Scheduler;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * How long the leader took for its last probe or keep-alive. Timeouts grow with that, since a slow
 * leader that gets each request twice only becomes slower. Thread-safe.
 */
final class ResponseTime {
  /** A little more than the period of a mount's keep-alives. */
  private static final long RECENT_NANOS = 1_500_000_000L;

  /** A slow leader may hang next, and the client must leave it well within a session timeout. */
  private static final long EXTRA_SECONDS_MAX = 6;

  private volatile @Nullable Sample last;

  private record Sample(HostPort server, long sentNanos, long receivedNanos) {}

  /** The clock of the samples, which stops while this process is paused. */
  static long now() {
    return Scheduler.current().runningNanos();
  }

  void responded(HostPort server, long sentNanos) {
    last = new Sample(server, sentNanos, now());
  }

  /** The usual timeout plus twice the server's response time, in whole seconds. */
  Duration timeout(HostPort server, Duration usual) {
    Sample sample = last;
    return sample == null || !sample.server.equals(server)
        ? usual
        : usual.plusSeconds(
            Math.min(
                EXTRA_SECONDS_MAX,
                TimeUnit.NANOSECONDS.toSeconds(2 * (sample.receivedNanos - sample.sentNanos))));
  }

  boolean hasJustResponded(HostPort server) {
    Sample sample = last;
    return sample != null
        && sample.server.equals(server)
        && now() - sample.receivedNanos < RECENT_NANOS;
  }
}
