package io.distfs.client.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.fake.FakeClock;
import io.distfs.shared.fs.Timestamp;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaderClockTest {
  private static final Duration WAY = Duration.ofMillis(1);

  private final FakeClock machine = new FakeClock();
  private final LeaderClock clock = new LeaderClock(machine);

  private void ask(long aheadSeconds, Duration there, Duration back) {
    long sent = machine.nanos();
    machine.advance(there);
    Timestamp leaders = machine.now().plusSeconds(aheadSeconds);
    machine.advance(back);
    clock.heard(leaders, sent);
  }

  @ParameterizedTest
  @ValueSource(longs = {-900, -1, 1, 86_400})
  void aClockThatIsOffFollowsTheLeadersWithinARoundTrip(long aheadSeconds) {
    ask(aheadSeconds, WAY, WAY);
    assertThat(clock.ahead()).isCloseTo(Duration.ofSeconds(aheadSeconds), WAY);

    machine.advance(Duration.ofMillis(500)); // away from where a second begins
    assertThat(clock.now().seconds()).isEqualTo(machine.now().seconds() + aheadSeconds);

    ask(0, WAY, WAY);
    assertThat(clock.ahead()).as("after it was put right").isCloseTo(Duration.ZERO, WAY);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 7})
  void slowAnswersMoveNothing(long aheadSeconds) {
    ask(aheadSeconds, Duration.ZERO, Duration.ZERO);
    ask(aheadSeconds, Duration.ofSeconds(2), WAY);
    ask(aheadSeconds, WAY, Duration.ofSeconds(2));
    assertThat(clock.now()).isEqualTo(machine.now().plusSeconds(aheadSeconds));
  }
}
