package io.distfs.shared.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RunningTimeTest {
  private final AtomicLong machine = new AtomicLong();
  private final RunningTime time = new RunningTime(machine::get);

  private Duration counted(Duration gap) {
    long before = time.nanos();
    machine.addAndGet(gap.toNanos());
    return Duration.ofNanos(time.nanos() - before);
  }

  @Test
  void onlyPausesAreLeftOutAndTimeNeverRunsBack() {
    assertThat(counted(Duration.ofSeconds(3))).hasSeconds(3);
    assertThat(counted(Duration.ofMillis(900))).hasMillis(900);
    assertThat(counted(Duration.ofHours(1))).hasMillis(100);
    assertThat(counted(Duration.ofSeconds(2))).hasSeconds(2);
  }
}
