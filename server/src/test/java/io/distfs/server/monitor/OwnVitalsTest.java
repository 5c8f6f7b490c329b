package io.distfs.server.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.health.Vitals;
import io.distfs.shared.metrics.Timer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class OwnVitalsTest {
  private final Timer fsyncs = new Timer();
  private final AtomicLong errors = new AtomicLong();
  private final OwnVitals vitals = new OwnVitals(() -> List.of(fsyncs), errors::get, () -> false);
  private long nowNanos;

  /** Passes time in steps of 2 s, each with an fsync of that length unless it is 0. */
  private Vitals after(int seconds, long fsyncMillis) {
    for (int i = 0; i < seconds; i += 2) {
      if (fsyncMillis > 0) {
        fsyncs.record(TimeUnit.MILLISECONDS.toNanos(fsyncMillis));
      }
      nowNanos += TimeUnit.SECONDS.toNanos(2);
      vitals.sample(nowNanos);
    }
    return vitals.get();
  }

  @Test
  void diskIsSlowAfterAMinuteAndUntilItIsFastOrIdle() {
    assertThat(after(50, 1500).isDiskSlow()).isFalse();
    assertThat(after(20, 1500).isDiskSlow()).isTrue();
    assertThat(after(2, 5).isDiskSlow()).isFalse();
    assertThat(after(70, 1500).isDiskSlow()).isTrue();
    assertThat(after(70, 0).isDiskSlow()).isFalse();
  }

  @Test
  void fsyncThatNeverReturnsCounts() {
    long _ = fsyncs.begin();
    assertThat(after(70, 0).isDiskSlow()).isTrue();
  }

  @Test
  void errorsClearAfterAnHour() {
    errors.set(3);
    assertThat(after(3500, 0).diskErrors()).isEqualTo(3);
    assertThat(after(200, 0).diskErrors()).isZero();
  }
}
