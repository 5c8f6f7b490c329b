package io.distfs.client.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PrefetchLimitTest {
  private final PrefetchLimit limit = new PrefetchLimit(16, 128);
  private long nowNanos;

  /** One reader keeps a third of the limit in flight, over a link that sends spans in order. */
  private int spansAfterReading(int mibPerSecond, long delayMicros) {
    ArrayDeque<Long> inFlight = new ArrayDeque<>();
    for (int i = 0; i < 2000; i++) {
      while (inFlight.size() < limit.spans() / 3) {
        inFlight.add(nowNanos);
      }
      long began = inFlight.remove();
      nowNanos = Math.max(nowNanos, began + 1000 * delayMicros) + 1_000_000_000 / mibPerSecond;
      limit.fetched(CachedBlocks.SPAN_BYTES, began, nowNanos);
    }
    nowNanos += TimeUnit.MINUTES.toNanos(1);
    return limit.spans();
  }

  @Test
  void limitFollowsBandwidthTimesDelay() {
    assertThat(spansAfterReading(3000, 200)).isEqualTo(16);
    assertThat(spansAfterReading(1000, 10_000)).isBetween(60, 70);
    assertThat(spansAfterReading(3000, 40_000)).isEqualTo(128);
  }

  @Test
  void queueOnASlowLinkDoesNotRaiseIt() {
    assertThat(spansAfterReading(10, 5_000)).isEqualTo(16);
  }
}
