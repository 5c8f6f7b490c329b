package io.distfs.client.meta;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client that has removed two small files ahead at time 0, and goes on changing. */
class ReportPaceTest {
  private static final long SECOND = 1_000_000_000L;
  private static final long REPORTED = 7;

  private final ReportPace pace = new ReportPace(0);

  @BeforeEach
  void remove() {
    pace.removedAhead(REPORTED + 1, 4096);
    pace.removedAhead(REPORTED + 2, 4096);
    pace.heard(REPORTED + 2, 0);
  }

  private boolean isDueWhileDirty(long nanos) {
    pace.dirty(nanos);
    return pace.isDue(0, REPORTED, nanos);
  }

  @Test
  void itsOwnSmallFilesWaitForAPauseOrTenSeconds() {
    assertThat(isDueWhileDirty(SECOND)).isFalse();
    assertThat(pace.isDue(0, REPORTED, 2 * SECOND)).isTrue();
    assertThat(isDueWhileDirty(9 * SECOND)).isFalse();
    assertThat(isDueWhileDirty(10 * SECOND)).isTrue();
  }

  @Test
  void aLargeFileDoesNotWait() {
    pace.removedAhead(REPORTED + 3, 1L << 30);
    assertThat(isDueWhileDirty(SECOND)).isTrue();
    pace.begin();
    assertThat(isDueWhileDirty(SECOND)).isFalse();
  }

  @Test
  void whatAnotherRemovedInBetweenDoesNotWait() {
    pace.removedAhead(REPORTED + 4, 4096);
    assertThat(isDueWhileDirty(SECOND)).isTrue();
  }

  @Test
  void whatIsHeardOfIsAnothersUnlessItsOutcomeFollows() {
    pace.heard(REPORTED + 3, SECOND);
    assertThat(isDueWhileDirty(SECOND)).isFalse();
    assertThat(isDueWhileDirty(2 * SECOND)).isTrue();
    pace.removedAhead(REPORTED + 3, 4096);
    assertThat(isDueWhileDirty(2 * SECOND)).isFalse();
  }
}
