package io.distfs.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class CopyPaceTest {
  @Test
  void threadsRestSoThatTheirShareCopiesAtOnce() {
    assertThat(CopyPace.rest(1_000, 0, false, 1.0 / 16)).isEqualTo(15_000);
    assertThat(CopyPace.rest(1_000, 0, false, 16.0 / 64)).isEqualTo(3_000);
    assertThat(CopyPace.rest(1_000, 0, true, 1.0 / 16)).isZero();
  }

  @Test
  void slowCopiesKeepTheirShareInALargePool() {
    long took = Duration.ofMillis(100).toNanos();
    assertThat(CopyPace.rest(took, 0, false, 1.0 / 64)).isEqualTo(63 * took);
  }

  @Test
  void copyThatHungCausesNoLongRest() {
    long rest = CopyPace.rest(Duration.ofMinutes(1).toNanos(), 0, false, 1.0 / 16);
    assertThat(Duration.ofNanos(rest)).isLessThanOrEqualTo(Duration.ofSeconds(2));
  }
}
