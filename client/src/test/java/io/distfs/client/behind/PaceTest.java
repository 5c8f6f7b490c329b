package io.distfs.client.behind;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.fake.FakeClock;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How long the hurry lasts that began when a sync waited for a long queue. */
class PaceTest {
  private final FakeClock clock = new FakeClock();
  private final Pace pace = new Pace(clock);
  private final long usualNanos = pace.ageNanosMax();

  @BeforeEach
  void findALongQueue() {
    pace.await(5000, () -> clock.advance(Duration.ofSeconds(2)));
  }

  @Test
  void itEndsByItselfAfterTenSeconds() {
    clock.advance(Duration.ofSeconds(9));
    assertThat(pace.ageNanosMax()).isLessThan(usualNanos);
    clock.advance(Duration.ofSeconds(1));
    assertThat(pace.ageNanosMax()).isEqualTo(usualNanos);
  }

  @Test
  void itOutlastsTheSyncsThatFollowAtOnce() {
    clock.advance(Duration.ofMillis(20));
    pace.await(1, () -> {});
    assertThat(pace.ageNanosMax()).isLessThan(usualNanos);
  }

  @Test
  void itOutlastsASyncThatFindsWhatAHurriedBurstLeaves() {
    clock.advance(Duration.ofSeconds(5));
    pace.await(100, () -> {});
    assertThat(pace.ageNanosMax()).isLessThan(usualNanos);
  }

  @Test
  void itEndsWithALaterSyncThatFindsOnlyItsOwn() {
    clock.advance(Duration.ofSeconds(1));
    pace.await(2, () -> {});
    assertThat(pace.ageNanosMax()).isEqualTo(usualNanos);
  }
}
