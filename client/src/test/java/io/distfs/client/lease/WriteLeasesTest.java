package io.distfs.client.lease;

import static org.assertj.core.api.Assertions.assertThat;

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

/** What may be changed before the servers hear of it, and what they are told of that. */
class WriteLeasesTest {
  private static final InodeId INODE = new InodeId(7);
  private static final List<InodeId> TOUCHED = List.of(INODE);
  private static final List<Lease> GIVEN = List.of(new Lease(INODE, Lease.Kind.WRITE));
  private static final Generation GENERATION = new Generation(3, 0);

  private final FakeClock clock = new FakeClock();
  private final HeldLeases reads = new HeldLeases(clock, (_, _) -> false);
  private final WriteLeases writes = new WriteLeases(reads, clock);

  @BeforeEach
  void thereAreLeases() {
    boolean _ =
        reads.heard(
            new SessionId(1),
            GENERATION,
            clock.nanos(),
            clock.bootNanos() + Duration.ofHours(1).toNanos());
  }

  private void answer(long sequence) {
    long asked = clock.nanos();
    reads.answered(GENERATION, GIVEN, TOUCHED, asked);
    writes.granted(sequence, GIVEN, _ -> true, asked);
  }

  private boolean mayChange() {
    return writes.mayChange(INODE);
  }

  private long clean(long lowestOpen) {
    return writes.clean(lowestOpen, _ -> false);
  }

  @Test
  void aCommittedChangeLetsTheNextOnesGoAhead() {
    assertThat(mayChange()).isFalse();
    answer(5);
    assertThat(mayChange()).isTrue();
  }

  @Test
  void nothingGoesAheadWhileAnotherChangeIsWaitedFor() {
    answer(5);
    writes.beginWaited(TOUCHED);
    assertThat(mayChange()).isFalse();
    writes.endWaited(TOUCHED, true);
    assertThat(mayChange()).isTrue();
  }

  @Test
  void whatIsTakenBackIsNotChangedAnyMore() {
    answer(5);
    List<WriteLeases.Held> stopped = writes.stop(TOUCHED);
    assertThat(mayChange()).isFalse();
    assertThat(writes.clean(9, INODE::equals)).as("while it is being committed").isEqualTo(4);
    assertThat(writes.mayFlush(INODE)).isTrue();
    writes.close(stopped);
    assertThat(writes.mayFlush(INODE)).isFalse();
    writes.giveUp(stopped);
    assertThat(clean(9)).isEqualTo(8);
    assertThat(writes.stop(TOUCHED)).isEmpty();
  }

  /** It was given before the leader took it back, and came late. */
  @Test
  void anAnswerFromBeforeItWasTakenBackBringsNoLease() {
    long asked = clock.nanos();
    reads.answered(GENERATION, GIVEN, TOUCHED, asked);
    clock.advance(Duration.ofMillis(1));
    assertThat(writes.stop(TOUCHED)).isEmpty();
    writes.granted(5, GIVEN, _ -> true, asked);
    assertThat(mayChange()).isFalse();
  }

  @Test
  void whatIsNotChangedForSomeSecondsIsGivenUpUnlessItIsDirty() {
    answer(5);
    writes.dirtied(TOUCHED, List.of());
    clock.advance(Duration.ofSeconds(4));
    assertThat(clean(9)).isEqualTo(4);
    writes.settled(TOUCHED, List.of());
    assertThat(writes.clean(9, INODE::equals)).isEqualTo(4);
    assertThat(clean(9)).isEqualTo(8);
    assertThat(mayChange()).isFalse();
  }

  /** Changes of many new inodes go ahead, and are committed. */
  private void burst() {
    List<InodeId> many = LongStream.range(1000, 1300).mapToObj(InodeId::new).toList();
    many.forEach(writes::born);
    many.forEach(inode -> writes.dirtied(List.of(inode), List.of()));
    many.forEach(inode -> writes.settled(List.of(inode), List.of()));
  }

  @Test
  void whileBurstsGoOnALeaseIsKeptForTenSeconds() {
    answer(5);
    for (int second = 1; second <= 11; second++) {
      burst();
      clock.advance(Duration.ofSeconds(1));
      assertThat(clean(9)).as("after %d s", second).isEqualTo(second <= 10 ? 4 : 8);
    }
  }

  @Test
  void afterABurstLeasesEndAsSoonAsEver() {
    answer(5);
    burst();
    clock.advance(Duration.ofSeconds(4));
    assertThat(clean(9)).isEqualTo(8);
  }

  /** The leader repeats a recall that takes long. */
  @Test
  void anOldRecallDoesNotEndANewLease() {
    answer(5);
    List<WriteLeases.Held> stopped = writes.stop(TOUCHED);
    clock.advance(Duration.ofMillis(1));
    answer(6);
    writes.close(stopped);
    writes.giveUp(stopped);
    assertThat(mayChange()).isTrue();
  }

  @Test
  void nothingIsForeseenAfterAChangeWhoseOutcomeIsUnknown() {
    answer(5);
    writes.beginWaited(TOUCHED);
    writes.endWaited(TOUCHED, false);
    clock.advance(Duration.ofMillis(1));
    writes.granted(6, GIVEN, _ -> false, clock.nanos());
    assertThat(writes.mayFlush(INODE)).isFalse();
  }

  @Test
  void aNameStaysWhileAnotherKernelBelievesIt() {
    answer(5);
    writes.granted(6, List.of(new Lease(INODE, Lease.Kind.WRITE, 600)), _ -> true, clock.nanos());
    assertThat(mayChange()).isTrue();
    assertThat(writes.mayTakeName(INODE)).isFalse();
    clock.advance(Duration.ofMillis(600));
    assertThat(writes.mayTakeName(INODE)).isTrue();
  }

  @Test
  void commandsThatAreOverAreToldOnce() {
    RememberedCommands commands = writes.commands();
    answer(5);
    commands.answered(5, true);
    assertThat(commands.over(8)).isEmpty();
    clock.advance(Duration.ofSeconds(4));
    assertThat(clean(9)).isEqualTo(8);
    assertThat(commands.over(9)).containsExactly(5L);
    assertThat(commands.over(9)).as("sent again").containsExactly(5L);
    assertThat(commands.over(10)).isEmpty();
    commands.answered(9, false);
    assertThat(commands.over(11)).containsExactly(5L);
    commands.answered(11, true);
    assertThat(commands.over(12)).isEmpty();
  }
}
