package io.distfs.client.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.cache.Validity;
import io.distfs.client.fake.FakeClock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.Lease;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What may be believed while answers, recalls and signs of life overtake each other. */
class HeldLeasesTest {
  private static final SessionId SESSION = new SessionId(1);
  private static final Generation FIRST = new Generation(1, 0);
  private static final InodeId INODE = new InodeId(7);
  private static final InodeId OTHER = new InodeId(8);
  private static final long SECOND = 1_000_000_000L;
  private static final long BELIEVED = 8 * SECOND;

  private final FakeClock clock = new FakeClock();
  private final HeldLeases held = new HeldLeases(clock, Validity.ofNanos(clock, SECOND));

  @BeforeEach
  void begin() {
    held.heard(SESSION, FIRST, clock.nanos(), clock.bootNanos() + BELIEVED);
    clock.advance(Duration.ofNanos(1));
  }

  /** An answer about the inode to a question sent at that time. */
  private void answer(Generation generation, long asked, Lease.Kind... kinds) {
    List<Lease> leases = List.of(kinds).stream().map(kind -> new Lease(INODE, kind)).toList();
    held.answered(generation, leases, List.of(INODE), asked);
  }

  @Test
  void whatIsLeasedHoldsForAsLongAsTheLeaderIsHeard() {
    long asked = clock.nanos();
    answer(FIRST, asked, Lease.Kind.READ);
    assertThat(held.holds(INODE, asked)).isTrue();
    assertThat(held.holds(OTHER, asked)).isFalse();
    clock.advance(Duration.ofNanos(5 * SECOND));
    held.heard(SESSION, FIRST, clock.nanos(), clock.bootNanos() + BELIEVED);
    clock.advance(Duration.ofNanos(7 * SECOND));
    assertThat(held.holds(INODE, asked)).isTrue();
    clock.advance(Duration.ofNanos(SECOND));
    assertThat(held.holds(INODE, asked)).isFalse();
  }

  @Test
  void anAnswerThatARecallHasOvertakenIsNotBelieved() {
    long asked = clock.nanos();
    clock.advance(Duration.ofNanos(1));
    held.drop(INODE);
    answer(FIRST, asked, Lease.Kind.READ);
    assertThat(held.holds(INODE, asked)).isFalse();
    clock.advance(Duration.ofNanos(1));
    long later = clock.nanos();
    answer(FIRST, later, Lease.Kind.READ);
    assertThat(held.holds(INODE, later)).isTrue();
    assertThat(held.holds(INODE, asked)).as("the first one").isFalse();
  }

  @Test
  void anAnswerWithoutALeaseEndsTheOneThereWas() {
    long asked = clock.nanos();
    answer(FIRST, asked, Lease.Kind.READ);
    clock.advance(Duration.ofNanos(1));
    held.answered(FIRST, List.of(), List.of(INODE), clock.nanos());
    assertThat(held.holds(INODE, asked)).isFalse();
    assertThat(held.holds(INODE, clock.nanos())).isFalse();
  }

  @Test
  void leasesOfAnotherGenerationDoNotCount() {
    long asked = clock.nanos();
    answer(FIRST, asked, Lease.Kind.READ);
    Generation next = new Generation(1, 1);
    answer(next, asked, Lease.Kind.READ);
    assertThat(held.holds(INODE, asked)).as("one that is not heard of yet").isFalse();
    clock.advance(Duration.ofNanos(1));
    long again = clock.nanos();
    answer(FIRST, again, Lease.Kind.READ);
    held.heard(SESSION, next, clock.nanos(), clock.bootNanos() + BELIEVED);
    assertThat(held.holds(INODE, again)).as("one that is over").isFalse();
    answer(FIRST, clock.nanos(), Lease.Kind.READ);
    assertThat(held.holds(INODE, clock.nanos())).as("a late answer of it").isFalse();
  }

  @Test
  void aSessionEntersAGenerationWhenTheKernelHasForgottenWhatWasBefore() {
    held.cleaned(SESSION, FIRST);
    assertThat(held.entered(SESSION)).isEqualTo(Generation.NONE);
    clock.advance(Duration.ofNanos(SECOND));
    assertThat(held.entered(SESSION)).isEqualTo(FIRST);
    assertThat(held.entered(new SessionId(2))).isEqualTo(Generation.NONE);
    Generation next = new Generation(2, 0);
    assertThat(held.heard(SESSION, next, clock.nanos(), clock.bootNanos() + BELIEVED)).isTrue();
    clock.advance(Duration.ofNanos(SECOND));
    assertThat(held.entered(SESSION)).as("with old content").isEqualTo(Generation.NONE);
    held.cleaned(SESSION, FIRST);
    assertThat(held.entered(SESSION)).as("after another one").isEqualTo(Generation.NONE);
    held.cleaned(SESSION, next);
    assertThat(held.entered(SESSION)).isEqualTo(next);
  }

  @Test
  void whoDoesNotHearTheLeaderGivesAllUpUntilItDoes() {
    long asked = clock.nanos();
    answer(FIRST, asked, Lease.Kind.READ);
    assertThat(held.lapsed()).isFalse();
    clock.advance(Duration.ofNanos(BELIEVED));
    assertThat(held.lapsed()).isTrue();
    assertThat(held.lapsed()).as("a second time").isFalse();
    assertThat(held.isByLease()).isTrue();
    clock.advance(Duration.ofNanos(1));
    assertThat(held.heard(SESSION, FIRST, clock.nanos(), clock.bootNanos() + BELIEVED)).isTrue();
    assertThat(held.holds(INODE, asked)).isFalse();
    long again = clock.nanos();
    answer(FIRST, again, Lease.Kind.READ);
    assertThat(held.holds(INODE, again)).isTrue();
  }

  @Test
  void withoutLeasesAnswersHoldForATime() {
    HeldLeases none = new HeldLeases(clock, Validity.ofNanos(clock, SECOND));
    long asked = clock.nanos();
    assertThat(none.holds(INODE, asked)).isTrue();
    clock.advance(Duration.ofNanos(SECOND));
    assertThat(none.holds(INODE, asked)).isFalse();
  }

  @Test
  void aGenerationIsSureForAsLongAsItsLeasesCount() {
    held.outcomeIn(FIRST);
    assertThat(held.sureOf()).isEqualTo(FIRST);
    clock.advance(Duration.ofNanos(BELIEVED));
    assertThat(held.sureOf()).isEqualTo(Generation.NONE);
  }

  @Test
  void anOutcomeOfAnotherLeaderLeavesADoubtUntilALaterSignOfLifeIsAnswered() {
    for (Generation other : List.of(new Generation(2, 0), Generation.NONE)) {
      long sentBefore = clock.nanos();
      clock.advance(Duration.ofNanos(1));
      held.outcomeIn(other);
      held.heard(SESSION, FIRST, sentBefore, sentBefore + BELIEVED);
      assertThat(held.sureOf()).isEqualTo(Generation.NONE);
      clock.advance(Duration.ofNanos(1));
      held.heard(SESSION, FIRST, clock.nanos(), clock.bootNanos() + BELIEVED);
      assertThat(held.sureOf()).isEqualTo(FIRST);
    }
  }

  @Test
  void leasesExpireWhileTheMachineIsSuspended() {
    long asked = clock.nanos();
    answer(FIRST, asked, Lease.Kind.READ);
    clock.suspend(Duration.ofNanos(BELIEVED));
    assertThat(held.holds(INODE, asked)).isFalse();
    assertThat(held.believedNanos()).isZero();
    assertThat(held.sureOf()).isEqualTo(Generation.NONE);
    assertThat(held.lapsed()).isTrue();
  }

  @Test
  void batchOfRecallsVoidsNoGrantOfOtherInodes() {
    held.heard(SESSION, FIRST, clock.nanos(), clock.bootNanos() + BELIEVED);
    long asked = clock.nanos();
    clock.advance(Duration.ofMillis(1));
    LongStream.range(0, 4096).mapToObj(InodeId::new).forEach(held::drop);

    assertThat(grantAll(100_000, 120_000, asked)).isEqualTo(20_000);
    assertThat(grantAll(0, 4096, asked)).isZero();
    LongStream.range(200_000, 210_000).mapToObj(InodeId::new).forEach(held::drop);
    assertThat(grantAll(0, 4096, asked)).as("once their times are no longer exact").isZero();
  }

  /** Returns how many of the leases were accepted. */
  private long grantAll(long from, long to, long askedNanos) {
    List<InodeId> inodes = LongStream.range(from, to).mapToObj(InodeId::new).toList();
    held.answered(
        FIRST,
        inodes.stream().map(inode -> new Lease(inode, Lease.Kind.READ)).toList(),
        inodes,
        askedNanos);
    return inodes.stream().filter(inode -> held.holds(inode, askedNanos)).count();
  }

  @Test
  void fullTableDropsTheLeastRecentlyUsed() {
    HeldLeases small = new HeldLeases(clock, (_, _) -> false, 800);
    small.heard(SESSION, FIRST, clock.nanos(), clock.bootNanos() + BELIEVED);
    small.born(INODE);
    List<InodeId> walked = LongStream.range(100, 10_100).mapToObj(InodeId::new).toList();
    for (InodeId inode : walked) {
      small.answered(
          FIRST, List.of(new Lease(inode, Lease.Kind.READ)), List.of(inode), clock.nanos());
      assertThat(small.holds(INODE, clock.nanos())).isTrue();
    }
    assertThat(walked)
        .filteredOn(inode -> small.holds(inode, clock.nanos()))
        .hasSizeLessThan(800)
        .containsAll(walked.subList(9_500, 10_000));
  }
}
