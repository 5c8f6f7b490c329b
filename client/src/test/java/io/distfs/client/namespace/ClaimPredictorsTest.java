package io.distfs.client.namespace;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.fs.FileType;
import io.distfs.shared.id.InodeId;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** When claims start, how large they are, and when they back off. */
class ClaimPredictorsTest {
  private static final long MILLI = 1_000_000;
  private static final InodeId PARENT = new InodeId(2);

  private final RemovalPredictor removals = new RemovalPredictor();
  private final UpdatePredictor updates = new UpdatePredictor();
  private final RandomOrderPredictor randomOrder = new RandomOrderPredictor();
  private long now = 10_000 * MILLI;

  @Test
  void fourthRemovalClaimsUntilAPauseEndsTheRun() {
    remove(3, 1);
    assertThat(removals.claimCount(false, now)).isEmpty();
    remove(1, 1);
    assertThat(removals.claimCount(false, now)).hasValue(64);
    remove(1, 251);
    assertThat(removals.claimCount(false, now)).isEmpty();
    assertThat(removals.claimCount(true, now)).hasValue(16);
  }

  @Test
  void slowRemovalsClaimTwoSecondsOfWork() {
    remove(11, 100);
    assertThat(removals.claimCount(false, now)).hasValue(22);
  }

  @Test
  void waitsForClaimsDoNotSlowThePace() {
    for (InodeId file : files(10)) {
      boolean _ = removals.begin(PARENT, file, FileType.REGULAR, now);
      now += 200 * MILLI;
      removals.end(now);
    }
    remove(1, 1);
    assertThat(removals.claimCount(false, now)).hasValue(16 * 11);
  }

  @Test
  void removalAfterAFailedOneStillWantsItsParent() {
    removals.failed(PARENT, new InodeId(3), now);
    assertThat(removals.begin(PARENT, new InodeId(4), FileType.REGULAR, now)).isTrue();
  }

  @Test
  void refusedParentDoesNotStopClaimsOfFiles() {
    remove(4, 1);
    removals.parentRefused(now);
    assertThat(removals.claimCount(false, now)).isPresent();
    removals.victimRefused(now);
    assertThat(removals.claimCount(false, now + 999 * MILLI)).isEmpty();
    assertThat(removals.claimCount(false, now + 1000 * MILLI)).isPresent();
  }

  @Test
  void updateWindowFollowsTheUseOfThePreviousClaim() {
    assertThat(files(4).stream().map(file -> updates.miss(file, FileType.REGULAR, now)))
        .containsExactly(false, false, false, true);
    updates.claiming(files(updates.beginClaim().count()));
    files(10).forEach(file -> updates.hit(file, now));
    assertThat(updates.beginClaim().count()).isEqualTo(16 + 4 * 10);
    assertThat(updates.beginClaim().count()).isEqualTo(16);
  }

  @Test
  void wholeDirectoryIsClaimedAgainOnlyOnceTheLastClaimHasPaidOff() {
    assertThat(missSix()).containsExactly(false, false, false, false, false, true);
    List<InodeId> claimed = files(128);
    randomOrder.claimed(claimed);
    randomOrder.hit(claimed.get(100));
    assertThat(missSix()).containsOnly(false);
    randomOrder.hit(claimed.get(101));
    assertThat(missSix()).endsWith(true);
  }

  private void remove(int count, int gapMillis) {
    for (InodeId file : files(count)) {
      now += gapMillis * MILLI;
      boolean _ = removals.begin(PARENT, file, FileType.REGULAR, now);
      removals.end(now);
    }
  }

  private List<Boolean> missSix() {
    return files(6).stream().map(file -> randomOrder.miss(PARENT, file, now)).toList();
  }

  private static List<InodeId> files(int count) {
    return LongStream.range(100, 100 + count).mapToObj(InodeId::new).toList();
  }
}
