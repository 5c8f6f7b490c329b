package io.distfs.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StallDetectorTest {
  private final StallDetector detector = new StallDetector();

  private List<Integer> stepDowns(IntFunction<StallDetector.Sample> samples) {
    return IntStream.rangeClosed(1, 100)
        .filter(check -> detector.check(samples.apply(check)) != null)
        .boxed()
        .toList();
  }

  @Test
  void idleOrBusyLeaderStays() {
    assertThat(stepDowns(_ -> new StallDetector.Sample(5, 5, 3, 2, 2))).isEmpty();
    assertThat(stepDowns(i -> new StallDetector.Sample(i / 5, 1000, 3, 2, 1))).isEmpty();
  }

  @Test
  void leaderWithoutCommitsStepsDownLessAndLessOften() {
    assertThat(stepDowns(_ -> new StallDetector.Sample(0, 1, 3, 2, 2))).containsExactly(10, 30, 70);
  }

  @Test
  void smallCommitsDoNotHideDroppedLargeFrames() {
    assertThat(stepDowns(i -> new StallDetector.Sample(i, i, 5, 4, 1))).startsWith(10);
  }

  @Test
  void leaderStaysIfTheOthersAreNoQuorum() {
    assertThat(stepDowns(_ -> new StallDetector.Sample(0, 1, 3, 1, 0))).isEmpty();
    assertThat(stepDowns(_ -> new StallDetector.Sample(0, 1, 2, 1, 0))).isEmpty();
  }
}
