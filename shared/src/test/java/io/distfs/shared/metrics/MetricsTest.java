package io.distfs.shared.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class MetricsTest {
  private final Metrics metrics = new Metrics();

  @Test
  void durationsFallIntoCumulativeBuckets() {
    Timer timer = metrics.timers("wait_seconds", "Waits.", "op").of("read");
    LongStream.of(25_000, 25_001, 1_000_000_000, 31_000_000_000L).forEach(timer::record);
    assertThat(metrics.scrape().lines())
        .contains(
            "distfs_wait_seconds_bucket{op=\"read\",le=\"2.5E-5\"} 1",
            "distfs_wait_seconds_bucket{op=\"read\",le=\"30.0\"} 3",
            "distfs_wait_seconds_count{op=\"read\"} 4",
            "distfs_wait_seconds_sum{op=\"read\"} 32.000050001");
  }

  @Test
  void sourcesOfOneNameAreMergedAndLabelsEscaped() {
    metrics.counters("calls_total", "Calls.", "mount").of("a\"\n").add(2);
    metrics.totals("calls_total", "Calls again.", List.of("mount"), out -> out.add(3, "a\"\n"));
    assertThat(metrics.scrape())
        .contains(
            "distfs_calls_total{mount=\"a\\\"\\n\"} 5.0",
            "distfs_build_info{version=",
            "jvm_memory_used_bytes")
        .containsOnlyOnce("# TYPE distfs_calls_total counter");
  }
}
