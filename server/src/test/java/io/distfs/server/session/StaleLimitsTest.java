package io.distfs.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.Limits;
import io.distfs.shared.fs.Timestamp;
import io.distfs.shared.id.SessionId;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StaleLimitsTest {
  private static final SessionId NEWER = new SessionId(1);
  private static final SessionId OLDER = new SessionId(2);
  private static final long DAY_SECONDS = 86_400;

  private static Set<SessionId> ending(long seconds, long sessions, boolean spaceIsShort) {
    var stale = Map.of(NEWER, new Timestamp(100, 0), OLDER, new Timestamp(0, 0));
    return StaleLimits.exceeded(stale, new Timestamp(seconds, 0), sessions, spaceIsShort).keySet();
  }

  @Test
  void staleSessionIsKeptForADay() {
    assertThat(ending(DAY_SECONDS - 1, 2, false)).isEmpty();
    assertThat(ending(DAY_SECONDS, 2, false)).containsExactly(OLDER);
  }

  @Test
  void oldestSessionsGiveUpTheirSlots() {
    assertThat(ending(200, StaleLimits.SESSIONS_MAX, false)).isEmpty();
    assertThat(ending(200, StaleLimits.SESSIONS_MAX + 1, false)).containsExactly(OLDER);
    assertThat(ending(200, Limits.SESSIONS_MAX, false)).containsExactly(OLDER, NEWER);
  }

  @Test
  void shortageOfSpaceEndsOneAtATime() {
    assertThat(ending(200, 2, true)).containsExactly(OLDER);
  }
}
