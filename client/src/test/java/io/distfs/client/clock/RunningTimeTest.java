package io.distfs.client.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.fake.FakeClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RunningTimeTest {
  private final FakeClock machine = new FakeClock();
  private final RunningTime time = new RunningTime(machine::nanos);

  private Duration counted(Duration gap) {
    long before = time.nanos();
    machine.advance(gap);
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
