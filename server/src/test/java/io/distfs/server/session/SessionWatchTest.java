package io.distfs.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.id.SessionId;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A session is given up after its time without a word, and not before. */
class SessionWatchTest {
  private static final SessionId A = new SessionId(1);
  private static final SessionId B = new SessionId(2);

  private final SessionWatch watch = new SessionWatch();

  /** A live mount trusts its locks for the whole timeout after its last keep-alive. */
  @Test
  void evictedSessionIsRefusedAtOnceButEndsOnlyAtItsTimeout() {
    assertThat(watch.heard(A, 0)).isTrue();
    assertThat(watch.evict(A)).isTrue();
    assertThat(watch.heard(A, 10)).isFalse();
    watch.heardIfKnown(A, 20);
    assertThat(watch.overdue(List.of(A), 30, 30)).isEmpty();
    assertThat(watch.revoke(A)).isFalse();
    assertThat(watch.overdue(List.of(A), 31, 30)).containsExactly(A);
    assertThat(watch.revoke(A)).isTrue();
  }

  @Test
  void silentSessionIsOverdueAndTheOtherIsNot() {
    assertThat(watch.overdue(List.of(A, B), 0, 30)).isEmpty();
    assertThat(watch.heard(A, 20)).isTrue();
    assertThat(watch.overdue(List.of(A, B), 30, 30)).isEmpty();
    assertThat(watch.overdue(List.of(A, B), 31, 30)).containsExactly(B);
  }

  /** Others may hold its locks by the time it hears that all is well. */
  @Test
  void signThatComesTooLateIsNoneAnyMore() {
    assertThat(watch.heard(A, 0)).isTrue();
    assertThat(watch.overdue(List.of(A), 31, 30)).containsExactly(A);
    assertThat(watch.heard(A, 32)).isFalse();
    watch.heardIfKnown(A, 32);
    assertThat(watch.overdue(List.of(A), 33, 30)).containsExactly(A);
    watch.restart(List.of());
    assertThat(watch.heard(A, 34)).isTrue();
  }

  @Test
  void newLeaderGivesEveryoneTheFullTimeAgain() {
    assertThat(watch.overdue(List.of(A), 0, 30)).isEmpty();
    watch.restart(List.of());
    assertThat(watch.overdue(List.of(A), 100, 30)).isEmpty();
    assertThat(watch.overdue(List.of(A), 131, 30)).containsExactly(A);
  }

  @Test
  void whoeverStoodStillDoesNotTakeTheOthersForSilent() {
    watch.round(0, 5);
    assertThat(watch.overdue(List.of(A), 0, 30)).isEmpty();
    watch.round(40, 5);
    assertThat(watch.overdue(List.of(A), 40, 30)).isEmpty();
    for (int now = 45; now <= 70; now += 5) {
      watch.round(now, 5);
      assertThat(watch.overdue(List.of(A), now, 30)).isEmpty();
    }
    watch.round(71, 5);
    assertThat(watch.overdue(List.of(A), 71, 30)).containsExactly(A);
  }

  /** Else whoever stands still again and again would never give up a session. */
  @Test
  void silenceBetweenStandstillsCounts() {
    int now = 0;
    for (int silent = 0; silent < 40; silent++) {
      now = silent + silent / 10 * 100; // after each ten it stands still for a hundred
      watch.round(now, 5);
      assertThat(watch.overdue(List.of(A), now, 40)).isEmpty();
    }
    for (int silent = 1; silent < 10; silent++) {
      watch.round(now + silent, 5);
    }
    assertThat(watch.overdue(List.of(A), now + 9, 40)).containsExactly(A);
  }

  @Test
  void strangersAreNotRemembered() {
    watch.heardIfKnown(A, 5);
    assertThat(watch.overdue(List.of(A), 40, 30)).isEmpty();
    watch.heardIfKnown(A, 60);
    assertThat(watch.overdue(List.of(A), 85, 30)).isEmpty();
    assertThat(watch.overdue(List.of(A), 91, 30)).containsExactly(A);
  }

  @Test
  void staleSessionEitherResumesOrIsRevoked() {
    watch.restart(List.of(A, B));
    assertThat(watch.heard(A, 1)).isTrue();
    assertThat(watch.revoke(A)).isFalse();
    assertThat(watch.revoke(B)).isTrue();
    assertThat(watch.heard(B, 1)).isFalse();
    assertThat(watch.revoked()).containsExactly(B);
  }

  @Test
  void sessionIsOverdueAgainIfALateCommandClearedItsMark() {
    assertThat(watch.heard(A, 0)).isTrue();
    assertThat(watch.overdue(List.of(A), 31, 30)).containsExactly(A);
    watch.markedStale(A);
    assertThat(watch.overdue(List.of(A), 32, 30)).isEmpty();
    watch.retainStale(Set.of());
    assertThat(watch.overdue(List.of(A), 33, 30)).containsExactly(A);
  }
}
