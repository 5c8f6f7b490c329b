package io.distfs.server.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.health.OperationTimes;
import io.distfs.shared.health.Slowness;
import io.distfs.shared.id.ServerId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only what is far slower than its peers, at the same time and for a while, is named. */
class SlowPeersTest {
  private static final int IDLE = -1;

  private final SlowPeers peers = new SlowPeers();
  private final long[] counts = new long[5];
  private final long[] nanos = new long[5];
  private long nowNanos;

  /**
   * Rounds in which each server's disk reads at this speed. Returns what is slow after the last.
   */
  private List<Slowness> rounds(int count, int... millis) {
    List<Slowness> slow = List.of();
    for (int round = 0; round < count; round++) {
      Map<ServerId, List<OperationTimes>> totals = new HashMap<>();
      for (int i = 0; i < millis.length; i++) {
        if (millis[i] != IDLE) {
          counts[i] += 3;
          nanos[i] += 3 * TimeUnit.MILLISECONDS.toNanos(millis[i]);
        }
        totals.put(
            new ServerId(i + 1),
            List.of(
                new OperationTimes("/d", "read", counts[i], nanos[i]),
                new OperationTimes("/d", "write", counts[i], nanos[i])));
      }
      nowNanos += TimeUnit.SECONDS.toNanos(2);
      slow = peers.update(totals, nowNanos);
    }
    return slow;
  }

  @Test
  void slowDiskIsNamedOnceAfterSixRoundsUntilItIsFastForThree() {
    rounds(2, 2, 2, 3);
    assertThat(rounds(5, 2, 200, 3)).isEmpty();
    assertThat(rounds(1, 2, 200, 3))
        .containsExactly(new Slowness(new ServerId(2), "/d", "read", 200, 3));
    assertThat(rounds(2, 2, 2, 3)).hasSize(1);
    assertThat(rounds(1, 2, 2, 3)).isEmpty();
  }

  @Test
  void findingLastsBetweenProbesButNotOnAnIdleDisk() {
    assertThat(rounds(9, 2, 200)).hasSize(1);
    assertThat(rounds(13, 2, IDLE)).hasSize(1);
    assertThat(rounds(18, 2, IDLE)).isEmpty();
  }

  @Test
  void twoOfFiveCanBeSlow() {
    assertThat(rounds(9, 2, 200, 2, 900, 2))
        .extracting(slow -> slow.server().value())
        .containsExactly(2, 4);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "900",
        "900 900 900",
        "900 100 100",
        "99 0 0",
        "900 900 1",
        "-1 -1 -1",
        "900 -1 -1"
      })
  void nothingIsSlowWithoutMuchFasterPeers(String speeds) {
    int[] millis = Stream.of(speeds.split(" ", -1)).mapToInt(Integer::parseInt).toArray();
    rounds(3, IntStream.of(millis).map(_ -> 1).toArray());

    for (int round = 0; round < 40; round++) {
      assertThat(rounds(1, millis)).isEmpty();
    }
  }
}
