package io.distfs.server.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** When surveys are due. */
class SurveyScheduleTest {
  private static final long SECOND = 1_000_000_000L;

  private final SurveySchedule schedule =
      new SurveySchedule(Duration.ofSeconds(10), Duration.ofSeconds(30));
  private final SurveySchedule.Situation idle = new SurveySchedule.Situation(1, 0, false, 3);

  @Test
  void idleClusterIsSurveyedOnceAndABusyOneForAFiftiethOfTheTime() {
    var changed = new SurveySchedule.Situation(1, 1, false, 3);
    assertThat(schedule.isDue(idle, 0)).isTrue();
    schedule.ended(idle, 0, SECOND, OptionalLong.empty());
    assertThat(schedule.isDue(idle, TimeUnit.DAYS.toNanos(365))).isFalse();
    assertThat(schedule.isDue(changed, 49 * SECOND)).isFalse();
    assertThat(schedule.isDue(changed, 50 * SECOND)).isTrue();
    assertThat(schedule.isDue(new SurveySchedule.Situation(1, 0, true, 3), 5 * SECOND)).isTrue();
  }

  @Test
  void backoffDoublesUpToItsLimitUntilASurveySucceeds() {
    for (int seconds : List.of(10, 20, 30, 30)) {
      schedule.failed(idle, 0, 0, OptionalLong.empty());
      assertDueAfter(seconds);
    }
    schedule.ended(idle, 0, 0, OptionalLong.empty());
    schedule.failed(idle, 0, 0, OptionalLong.empty());
    assertDueAfter(10);
  }

  @Test
  void postponedWorkDoesNotWaitForTheBackoff() {
    schedule.failed(idle, 0, 0, OptionalLong.of(7 * SECOND));
    assertDueAfter(7);
  }

  private void assertDueAfter(int seconds) {
    assertThat(schedule.isDue(idle, seconds * SECOND - 1)).isFalse();
    assertThat(schedule.isDue(idle, seconds * SECOND)).isTrue();
  }
}
