package io.distfs.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.Written;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.id.SnapshotIds;
import io.distfs.shared.message.AwaitLease.Wanted;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.AwaitRecall.Recall;
import io.distfs.shared.message.Footprint;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.Lease;
import io.distfs.shared.message.Recalled;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** What a leader knows of leases, rule by rule; the simulation has them all at once. */
class LeaseTableTest {
  private static final long SECOND = 1_000_000_000L;
  private static final LeaseTimes TIMES = new LeaseTimes(8 * SECOND, 10 * SECOND);
  private static final long TERM = 7;
  private static final Generation NOW = new Generation(TERM, 0);
  private static final SessionId READER = new SessionId(1);
  private static final SessionId WRITER = new SessionId(2);
  private static final InodeId INODE = new InodeId(34);
  private static final List<Wanted> CHANGED = List.of(new Wanted(INODE, false));
  private static final List<InodeId> CONTENT = List.of(INODE);

  private final LeaseTable table = new LeaseTable(TERM, 100, List.of(), TIMES, 0, leases(8));

  private static LeaseBudget.Limits leases(int count) {
    return new LeaseBudget.Limits(count, Long.MAX_VALUE);
  }

  private List<Lease> look(long now) {
    return table.look(new Told(READER, List.of(INODE), 100), now);
  }

  private void recallAndGiveBack(long now) {
    table.clear(WRITER, CHANGED, CONTENT, now);
    List<Recall> recalls = table.recalls(READER, now);
    table.givenBack(
        READER,
        recalls.stream().map(recall -> new Recalled.Done(recall.number(), 0)).toList(),
        now);
  }

  @Test
  void whoNeverShowedASignOfLifeGetsNoLease() {
    assertThat(look(0)).isEmpty();
    assertThat(table.heard(READER, Generation.NONE, 0)).isEqualTo(new Generation(TERM, 0));
    assertThat(look(0)).containsExactly(new Lease(INODE, Lease.Kind.READ));
  }

  @Test
  void aChangeWaitsUntilTheLeaseIsGivenBack() {
    table.heard(READER, Generation.NONE, 0);
    look(0);
    assertThat(table.isFree(WRITER, CHANGED, CONTENT, 0)).isFalse();
    assertThat(table.isFree(READER, CHANGED, CONTENT, 0)).as("its own change").isTrue();
    recallAndGiveBack(0);
    assertThat(table.isFree(WRITER, CHANGED, CONTENT, 0)).isTrue();
    assertThat(look(0)).as("while the change is waited for").isEmpty();
  }

  @Test
  void readOnlySessionsLeaveHalfOfTheTable() {
    table.heard(READER, Generation.NONE, true, 0);
    table.heard(WRITER, Generation.NONE, 0);
    List<InodeId> many = LongStream.range(50, 58).mapToObj(InodeId::new).toList();

    assertThat(table.look(new Told(READER, many, 100), 0)).hasSize(4);
    assertThat(table.look(new Told(WRITER, many, 100), 0)).hasSize(4);
  }

  @Test
  void readOnlyLeasesAreRecalledWhenTheirShareRunsOut() {
    LeaseTable large = new LeaseTable(TERM, 100, List.of(), TIMES, 0, leases(32));
    large.heard(READER, Generation.NONE, true, 0);
    large.heard(WRITER, Generation.NONE, 0);
    large.look(new Told(WRITER, List.of(INODE), 100), 0);
    large.look(new Told(READER, LongStream.range(50, 65).mapToObj(InodeId::new).toList(), 100), 0);

    large.tick(0);

    assertThat(large.recalled()).containsExactly(READER);
  }

  @Test
  void aRecallThatIsNotAnsweredComesAgain() {
    table.heard(READER, Generation.NONE, 0);
    look(0);
    table.clear(WRITER, CHANGED, CONTENT, 0);
    List<Recall> first = table.recalls(READER, 0);
    assertThat(first).hasSize(1);
    table.clear(WRITER, CHANGED, CONTENT, SECOND / 2);
    assertThat(table.recalled()).isEmpty();
    table.tick(SECOND);
    assertThat(table.recalled()).containsExactly(READER);
    assertThat(table.recalls(READER, SECOND)).isEqualTo(first);
  }

  @Test
  void leasesOfASilentSessionLapseAndItHearsOfANewGeneration() {
    Generation before = new Generation(TERM, 0);
    table.heard(READER, before, 0);
    look(0);
    table.tick(10 * SECOND);
    assertThat(table.isFree(WRITER, CHANGED, CONTENT, 10 * SECOND)).isFalse();
    table.tick(10 * SECOND + 1);
    assertThat(table.isFree(WRITER, CHANGED, CONTENT, 10 * SECOND + 1)).isTrue();
    assertThat(table.heard(READER, before, 11 * SECOND)).isEqualTo(new Generation(TERM, 1));
  }

  @Test
  void aSilentReaderIsAwaitedUntilItsLeasesLapseAndAWriterUntilItsSessionEnds() {
    table.heard(READER, Generation.NONE, 0);
    table.heard(WRITER, Generation.NONE, 0);
    table.written(WRITER, 1, List.of(INODE));
    assertThat(table.awaited(SECOND)).isEmpty();
    assertThat(table.awaited(4 * SECOND)).containsOnlyKeys(READER, WRITER);
    table.tick(11 * SECOND);
    assertThat(table.awaited(11 * SECOND)).containsOnlyKeys(WRITER).containsValue(11 * SECOND);
    table.end(WRITER);
    assertThat(table.awaited(20 * SECOND)).isEmpty();
  }

  @Test
  void whoOwesALeaseOrHasNotSpokenToANewLeaderIsAwaited() {
    table.heard(READER, Generation.NONE, 0);
    look(0);
    table.clear(WRITER, CHANGED, CONTENT, 0);
    table.heard(READER, Generation.NONE, 3 * SECOND);
    assertThat(table.awaited(3 * SECOND)).containsOnlyKeys(READER);

    LeaseTable next = new LeaseTable(TERM + 1, 100, List.of(READER, WRITER), TIMES, 0, leases(8));
    next.heard(WRITER, Generation.NONE, 3 * SECOND);
    assertThat(next.awaited(3 * SECOND)).containsOnlyKeys(READER);
  }

  @Test
  void aSessionThatOwesAnAnswerForLongIsNotHeardAnyMore() {
    table.heard(READER, Generation.NONE, 0);
    look(0);
    table.clear(WRITER, CHANGED, CONTENT, 0);
    long late = TIMES.lapseNanos() + 1;
    assertThat(table.heard(READER, Generation.NONE, SECOND)).isNotNull();
    assertThat(table.heard(READER, Generation.NONE, late)).isNull();
    table.tick(late + SECOND);
    assertThat(table.isFree(WRITER, CHANGED, CONTENT, late + SECOND)).isTrue();
    assertThat(table.heard(READER, Generation.NONE, late + SECOND)).isNotNull();
  }

  @Test
  void aWriterGivesWayToWhoHasAskedUntilThatHasItsLease() {
    table.heard(READER, Generation.NONE, 0);
    table.heard(WRITER, Generation.NONE, 0);
    table.written(WRITER, 7, List.of(INODE));
    assertThat(table.isShared(READER, List.of(INODE), 0)).isFalse();
    table.clean(WRITER, 7);

    assertThat(table.isOthersTurn(WRITER, CHANGED)).isTrue();
    assertThat(look(0)).containsExactly(new Lease(INODE, Lease.Kind.READ));
    assertThat(table.isOthersTurn(WRITER, CHANGED)).isFalse();
  }

  @Test
  void whatAnotherMayHaveChangedIsAskedForFirst() {
    table.heard(WRITER, Generation.NONE, 0);
    table.written(WRITER, 7, List.of(INODE));
    assertThat(table.isShared(WRITER, List.of(INODE), 0)).isTrue();
    assertThat(table.isShared(READER, List.of(INODE), 0)).isFalse();
    assertThat(table.isFree(READER, CHANGED, CONTENT, 0)).isFalse();
    List<Recall> recalls = table.recalls(WRITER, 0);
    assertThat(recalls).extracting(Recall::kind).containsExactly(AwaitRecall.Kind.SHARE);
    table.givenBack(WRITER, List.of(new Recalled.Done(recalls.getFirst().number(), 0)), 0);
    assertThat(table.isShared(READER, List.of(INODE), 0)).isTrue();
    assertThat(table.isFree(READER, CHANGED, CONTENT, 0)).isTrue();
  }

  @Test
  void whatASessionHasGivenUpByItselfIsNotAskedFor() {
    table.heard(WRITER, Generation.NONE, 0);
    table.written(WRITER, 7, List.of(INODE));
    table.written(WRITER, 8, List.of(INODE));
    table.clean(WRITER, 7);
    assertThat(table.isShared(READER, List.of(INODE), 0)).as("touched again since").isFalse();
    table.clean(WRITER, 8);
    assertThat(table.isShared(READER, List.of(INODE), 0)).isTrue();
  }

  /** It may have changed more, and nobody may build on what it was before. */
  @Test
  void whatASilentSessionMayHaveChangedWaitsForItsEnd() {
    table.heard(WRITER, Generation.NONE, 0);
    table.written(WRITER, 7, List.of(INODE));
    table.tick(TIMES.lapseNanos() + 1);
    assertThat(table.isShared(READER, List.of(INODE), TIMES.lapseNanos() + 1)).isFalse();
    table.end(WRITER);
    assertThat(table.isShared(READER, List.of(INODE), TIMES.lapseNanos() + 1)).isTrue();
  }

  @Test
  void onlyWhoIsAloneMayGoOnChanging() {
    table.heard(READER, Generation.NONE, 0);
    table.heard(WRITER, Generation.NONE, 0);
    List<Lease> read = table.look(new Told(WRITER, List.of(INODE), 100), 0);
    assertThat(table.widen(read, new Written(WRITER, 6, List.of()), 0))
        .as("a refused change touches nothing")
        .isEqualTo(read);
    assertThat(table.widen(read, new Written(WRITER, 7, List.of(INODE)), 0))
        .containsExactly(new Lease(INODE, Lease.Kind.WRITE));
    assertThat(look(0)).as("while it may be changed there").isEmpty();
    table.clean(WRITER, 7);
    assertThat(look(0)).isEqualTo(read);
    assertThat(table.widen(read, new Written(WRITER, 8, List.of(INODE)), 0))
        .as("another looks")
        .isEqualTo(read);
    assertThat(table.isShared(READER, List.of(INODE), 0)).isTrue();
  }

  /** Rows of the state come by session, not in the order of the log. */
  @Test
  void whoChangedAnInodeLongAgoDoesNotHideWhoChangesItNow() {
    SessionId third = new SessionId(99);
    table.heard(WRITER, Generation.NONE, 0);
    table.written(READER, 7, List.of(INODE));
    table.written(WRITER, 3, List.of(INODE));
    table.clean(WRITER, 3);
    assertThat(table.isShared(third, List.of(INODE), 0)).isFalse();
    table.clean(READER, 7);
    assertThat(table.isShared(third, List.of(INODE), 0)).isTrue();
  }

  /** Its kernel may have been told of it long before. */
  @Test
  void whatAFlushHasMadeIsTakenBackLikeAnythingElse() {
    table.heard(READER, Generation.NONE, 0);
    table.flushed(new Told(READER, List.of(INODE), 100), 7);
    table.clean(READER, 7);
    assertThat(table.isFree(WRITER, CHANGED, CONTENT, 0)).isFalse();
    recallAndGiveBack(0);
    assertThat(table.isFree(WRITER, CHANGED, CONTENT, 0)).isTrue();
  }

  @Test
  void aNewLeaderLetsNoChangeInBeforeAllHaveForgottenWhatTheLastOneSaid() {
    LeaseTable next = new LeaseTable(TERM + 1, 100, List.of(READER, WRITER), TIMES, 0);
    assertThat(next.isFree(WRITER, CHANGED, CONTENT, 0)).isFalse();
    next.heard(READER, new Generation(TERM, 0), 0);
    assertThat(next.isFree(WRITER, CHANGED, CONTENT, 0)).as("heard, and not forgotten").isFalse();
    next.heard(READER, new Generation(TERM + 1, 0), SECOND);
    assertThat(next.isFree(WRITER, CHANGED, CONTENT, SECOND)).isTrue();
    assertThat(next.isFree(READER, CHANGED, CONTENT, SECOND)).isFalse();
    next.tick(10 * SECOND + 1);
    assertThat(next.isFree(READER, CHANGED, CONTENT, 10 * SECOND + 1)).isTrue();
  }

  @Test
  void whereThereAreTooManyLeasesSomeAreTakenBack() {
    table.heard(READER, Generation.NONE, 0);
    for (int inode = 1; inode <= 8; inode++) {
      table.look(new Told(READER, List.of(new InodeId(inode)), 100), 0);
    }
    assertThat(table.look(new Told(READER, List.of(new InodeId(9)), 100), 0)).isEmpty();
    table.tick(0);
    assertThat(table.recalls(READER, 0)).isNotEmpty();
  }

  private boolean isCurrent(Generation sureOf, long ledNanos) {
    return table.isCurrent(new Told(READER, List.of(INODE), 100), sureOf, ledNanos);
  }

  @Test
  void onlyWhoIsSureOfThisGenerationIsAnsweredWithoutABarrier() {
    table.heard(READER, Generation.NONE, 0);
    assertThat(isCurrent(NOW, 1)).isTrue();
    assertThat(isCurrent(Generation.NONE, 1)).isFalse();
    assertThat(isCurrent(new Generation(TERM + 1, 0), 1)).isFalse();
    assertThat(table.isCurrent(new Told(READER, List.of(), 100), NOW, 1))
        .as("what no lease covers")
        .isFalse();
  }

  @Test
  void whatIsUnderWayMayHaveBeenCommittedByAnotherLeader() {
    table.heard(READER, Generation.NONE, 0);
    table.begin(change(WRITER));
    assertThat(isCurrent(NOW, 1)).isFalse();
  }

  @Test
  void aWriterMayHaveToldAnotherLeaderWhatItHadDirty() {
    table.heard(READER, Generation.NONE, 0);
    table.heard(WRITER, Generation.NONE, 0);
    look(0);
    recallAndGiveBack(2);
    assertThat(isCurrent(NOW, 1)).as("after a reader").isTrue();

    table.written(WRITER, 7, List.of(INODE));
    table.isShared(READER, List.of(INODE), 3);
    long number = table.recalls(WRITER, 3).getFirst().number();
    table.givenBack(WRITER, List.of(new Recalled.Done(number, 0)), 4);
    assertThat(isCurrent(NOW, 3)).isFalse();
    assertThat(isCurrent(NOW, 5)).isTrue();
  }

  private static Entrant change(SessionId by) {
    return new Entrant(by, Footprints.write(INODE), CHANGED);
  }

  /** Whether who changes the inode then keeps its lease. */
  private boolean keeps(SessionId by, long now) {
    table.heard(by, Generation.NONE, now);
    Footprint make = Footprints.create(INODE, FileName.of("x"));
    Told told = new Told(by, List.of(INODE), 100);
    return !table.look(table.passOn(new Entrant(by, make, CHANGED), told, now), now).isEmpty();
  }

  private void answerRecall(SessionId by) {
    table.givenBack(by, List.of(new Recalled.Done(table.recalls(by, 0).getFirst().number(), 0)), 0);
  }

  /** Two change it in turns, until the next hand-over would be the fourth. */
  private void handOverThreeTimes() {
    for (SessionId by : List.of(READER, WRITER, READER, WRITER)) {
      assertThat(keeps(by, 0)).isTrue();
    }
  }

  @Test
  void whatChangesHandsAfterEachChangeIsTakenBackAtOnce() {
    handOverThreeTimes();
    assertThat(table.recalled()).isEmpty();
    assertThat(keeps(READER, 0)).isFalse();
    assertThat(table.recalls(READER, 0))
        .extracting(Recall::kind)
        .containsExactly(AwaitRecall.Kind.DROP);
    assertThat(keeps(WRITER, 0)).isFalse();
    answerRecall(WRITER);
    assertThat(keeps(WRITER, 0)).as("who goes on alone").isTrue();
  }

  @Test
  void anEarlyRecallPausesNoGrants() {
    table.heard(READER, Generation.NONE, 0);
    look(0);
    assertThat(table.recallReaders(WRITER, INODE, 0)).isTrue();
    answerRecall(READER);
    assertThat(table.recallReaders(WRITER, INODE, 0)).isFalse();
    assertThat(look(0)).hasSize(1);
  }

  @Test
  void anEarlyRecallLeavesLateReadersAndWritersAlone() {
    table.heard(READER, Generation.NONE, 0);
    look(0);
    assertThat(table.recallReaders(WRITER, INODE, 3 * SECOND)).isFalse();
    table.written(READER, 7, List.of(INODE));
    assertThat(table.recallReaders(WRITER, INODE, 0)).isFalse();
    assertThat(table.recalled()).isEmpty();
    assertThat(table.takeContended()).as("a guess must not end a stale session").isEmpty();
  }

  @Test
  void aSessionThatIsOverIsToBeToldNothing() {
    table.heard(READER, Generation.NONE, 0);
    look(0);
    table.clear(WRITER, CHANGED, CONTENT, 0);
    table.end(READER);
    assertThat(table.recalled()).isEmpty();
  }

  @Test
  void aReleaseThatMatchesNoRecallIsIgnored() {
    table.heard(READER, Generation.NONE, 0);
    assertThat(look(0)).hasSize(1);
    table.givenBack(READER, List.of(new Recalled.Done(7, 0)), 0);
    assertThat(table.isFree(WRITER, CHANGED, CONTENT, 0)).isFalse();
  }

  @Test
  void whoUsesItsWriteLeaseEndsTheHandOvers() {
    handOverThreeTimes();
    table.flushed(new Told(WRITER, List.of(INODE), 100), 7);
    table.clean(WRITER, 7);
    assertThat(keeps(READER, 0)).isTrue();
  }

  @Test
  void onlyTheLeasesWithinADeletedSnapshotAreRecalled() {
    table.heard(READER, Generation.NONE, 0);
    List<InodeId> read = List.of(INODE, SnapshotIds.of(1, INODE), SnapshotIds.of(2, INODE));
    assertThat(table.look(new Told(READER, read, 100), 0)).hasSize(3);

    table.snapshotDeleted(2);
    table.tick(0);

    assertThat(table.recalls(READER, 0)).extracting(Recall::inode).containsExactly(read.getLast());
  }

  @Test
  void aPauseEndsTheHandOvers() {
    handOverThreeTimes();
    assertThat(keeps(READER, SECOND)).isTrue();
  }
}
