package io.distfs.client.meta;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SearchPaceTest {
  @Test
  void aClientThatHasNoSessionYetProbesLikeOneOfAFleet() {
    assertThat(roundsInHalfAMinute(0)).isLessThan(2 * roundsInHalfAMinute(200));
  }

  @Test
  void aSingleMountProbesOften() {
    assertThat(roundsInHalfAMinute(1)).isGreaterThan(10 * roundsInHalfAMinute(200));
  }

  private static int roundsInHalfAMinute(int sessions) {
    SplittableRandom random = new SplittableRandom(1);
    int rounds = 0;
    for (Duration left = Duration.ofSeconds(30); left.isPositive(); rounds++) {
      left = left.minus(SearchPace.pause(rounds, sessions, random));
    }
    return rounds;
  }
}
