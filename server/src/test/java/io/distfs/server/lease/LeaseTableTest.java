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
  private static final long TERM = 7;
  private static final Generation NOW = new Generation(TERM, 0);
  private static final SessionId READER = new SessionId(1);
  private static final SessionId WRITER = new SessionId(2);
  private static final InodeId INODE = new InodeId(34);
  private static final List<Wanted> CHANGED = List.of(new Wanted(INODE, false));

  private final TermLeases term = Terms.begin(TERM, List.of(), leases(8));

  private static LeaseBudget.Limits leases(int count) {
    return new LeaseBudget.Limits(count, Long.MAX_VALUE);
  }

  private static WriteSet write(SessionId by) {
    return new WriteSet(by, CHANGED, List.of(INODE));
  }

  private void keepAlive(SessionId by, long now) {
    term.sessions.keepAlive(by, Generation.NONE, false, now);
  }

  private List<Lease> read() {
    return term.grantor.grantRead(new ReadSet(READER, List.of(INODE), 100));
  }

  private void recallAndRelease(long now) {
    term.grantor.isFreeOrRecall(write(WRITER), now);
    List<Recall> recalls = term.table.outbox.send(READER, now);
    term.table.released(
        READER,
        recalls.stream().map(recall -> new Recalled.Done(recall.number(), 0)).toList(),
        now);
  }

  @Test
  void aSessionGetsNoLeaseBeforeItsFirstKeepAlive() {
    assertThat(read()).isEmpty();
    assertThat(term.sessions.keepAlive(READER, Generation.NONE, false, 0))
        .isEqualTo(new Generation(TERM, 0));
    assertThat(read()).containsExactly(new Lease(INODE, Lease.Kind.READ));
  }

  @Test
  void aChangeWaitsUntilTheLeaseIsReleased() {
    keepAlive(READER, 0);
    read();
    assertThat(term.table.isFree(write(WRITER), 0)).isFalse();
    assertThat(term.table.isFree(write(READER), 0)).as("its own change").isTrue();
    recallAndRelease(0);
    assertThat(term.table.isFree(write(WRITER), 0)).isTrue();
    assertThat(read()).as("while the change is waited for").isEmpty();
  }

  @Test
  void readOnlySessionsLeaveHalfOfTheTable() {
    term.sessions.keepAlive(READER, Generation.NONE, true, 0);
    keepAlive(WRITER, 0);
    List<InodeId> many = LongStream.range(50, 58).mapToObj(InodeId::new).toList();

    assertThat(term.grantor.grantRead(new ReadSet(READER, many, 100))).hasSize(4);
    assertThat(term.grantor.grantRead(new ReadSet(WRITER, many, 100))).hasSize(4);
  }

  @Test
  void readOnlyLeasesAreRecalledWhenTheirShareRunsOut() {
    TermLeases large = Terms.begin(TERM, List.of(), leases(32));
    large.sessions.keepAlive(READER, Generation.NONE, true, 0);
    large.sessions.keepAlive(WRITER, Generation.NONE, false, 0);
    large.grantor.grantRead(new ReadSet(WRITER, List.of(INODE), 100));
    large.grantor.grantRead(
        new ReadSet(READER, LongStream.range(50, 65).mapToObj(InodeId::new).toList(), 100));

    large.tick(0);

    assertThat(large.table.outbox.due()).containsExactly(READER);
  }

  @Test
  void aRecallWithoutAResponseIsRepeated() {
    keepAlive(READER, 0);
    read();
    term.grantor.isFreeOrRecall(write(WRITER), 0);
    List<Recall> first = term.table.outbox.send(READER, 0);
    assertThat(first).hasSize(1);
    term.grantor.isFreeOrRecall(write(WRITER), SECOND / 2);
    assertThat(term.table.outbox.due()).isEmpty();
    term.tick(SECOND);
    assertThat(term.table.outbox.due()).containsExactly(READER);
    assertThat(term.table.outbox.send(READER, SECOND)).isEqualTo(first);
  }

  @Test
  void leasesOfAnUnresponsiveSessionExpireWithTheirGeneration() {
    Generation before = new Generation(TERM, 0);
    term.sessions.keepAlive(READER, before, false, 0);
    read();
    term.tick(10 * SECOND);
    assertThat(term.table.isFree(write(WRITER), 10 * SECOND)).isFalse();
    term.tick(10 * SECOND + 1);
    assertThat(term.table.isFree(write(WRITER), 10 * SECOND + 1)).isTrue();
    assertThat(term.sessions.keepAlive(READER, before, false, 11 * SECOND))
        .isEqualTo(new Generation(TERM, 1));
  }

  @Test
  void aReaderIsLateUntilItsLeasesExpireAndAWriterUntilItsSessionEnds() {
    keepAlive(READER, 0);
    keepAlive(WRITER, 0);
    term.table.writers.add(WRITER, 1, List.of(INODE));
    assertThat(term.late(SECOND)).isEmpty();
    assertThat(term.late(4 * SECOND)).containsOnlyKeys(READER, WRITER);
    term.tick(11 * SECOND);
    assertThat(term.late(11 * SECOND)).containsOnlyKeys(WRITER).containsValue(11 * SECOND);
    term.end(WRITER);
    assertThat(term.late(20 * SECOND)).isEmpty();
  }

  @Test
  void anOpenRecallOrAMissingFirstKeepAliveMakesASessionLate() {
    keepAlive(READER, 0);
    read();
    term.grantor.isFreeOrRecall(write(WRITER), 0);
    keepAlive(READER, 3 * SECOND);
    assertThat(term.late(3 * SECOND)).containsOnlyKeys(READER);

    TermLeases next = Terms.begin(TERM + 1, List.of(READER, WRITER), leases(8));
    next.sessions.keepAlive(WRITER, Generation.NONE, false, 3 * SECOND);
    assertThat(next.late(3 * SECOND)).containsOnlyKeys(READER);
  }

  @Test
  void keepAlivesAreRefusedOnceARecallIsOverdue() {
    keepAlive(READER, 0);
    read();
    term.grantor.isFreeOrRecall(write(WRITER), 0);
    long late = Terms.TIMES.expiryNanos() + 1;
    assertThat(term.sessions.keepAlive(READER, Generation.NONE, false, SECOND)).isNotNull();
    assertThat(term.sessions.keepAlive(READER, Generation.NONE, false, late)).isNull();
    term.tick(late + SECOND);
    assertThat(term.table.isFree(write(WRITER), late + SECOND)).isTrue();
    assertThat(term.sessions.keepAlive(READER, Generation.NONE, false, late + SECOND)).isNotNull();
  }

  @Test
  void aWriterYieldsUntilAWaitingQueryHasItsLease() {
    keepAlive(READER, 0);
    keepAlive(WRITER, 0);
    term.table.writers.add(WRITER, 7, List.of(INODE));
    assertThat(term.grantor.isCleanOrRecall(READER, INODE, 0)).isFalse();
    term.clean(WRITER, 7);

    assertThat(term.grantor.shouldYield(WRITER, CHANGED)).isTrue();
    assertThat(read()).containsExactly(new Lease(INODE, Lease.Kind.READ));
    assertThat(term.grantor.shouldYield(WRITER, CHANGED)).isFalse();
  }

  @Test
  void aQueryRecallsAnotherSessionsWriteLease() {
    keepAlive(WRITER, 0);
    term.table.writers.add(WRITER, 7, List.of(INODE));
    assertThat(term.grantor.isCleanOrRecall(WRITER, INODE, 0)).isTrue();
    assertThat(term.grantor.isCleanOrRecall(READER, INODE, 0)).isFalse();
    assertThat(term.table.isFree(write(READER), 0)).isFalse();
    List<Recall> recalls = term.table.outbox.send(WRITER, 0);
    assertThat(recalls).extracting(Recall::kind).containsExactly(AwaitRecall.Kind.SHARE);
    term.table.released(WRITER, List.of(new Recalled.Done(recalls.getFirst().number(), 0)), 0);
    assertThat(term.grantor.isCleanOrRecall(READER, INODE, 0)).isTrue();
    assertThat(term.table.isFree(write(READER), 0)).isTrue();
  }

  @Test
  void aWriteLeaseThatIsReportedCleanIsNotRecalled() {
    keepAlive(WRITER, 0);
    term.table.writers.add(WRITER, 7, List.of(INODE));
    term.table.writers.add(WRITER, 8, List.of(INODE));
    term.clean(WRITER, 7);
    assertThat(term.grantor.isCleanOrRecall(READER, INODE, 0)).as("touched again since").isFalse();
    term.clean(WRITER, 8);
    assertThat(term.grantor.isCleanOrRecall(READER, INODE, 0)).isTrue();
  }

  /** It may have changed more, and nobody may build on what it was before. */
  @Test
  void aWriteLeaseOutlastsExpiryUntilItsSessionEnds() {
    keepAlive(WRITER, 0);
    term.table.writers.add(WRITER, 7, List.of(INODE));
    term.tick(Terms.TIMES.expiryNanos() + 1);
    assertThat(term.grantor.isCleanOrRecall(READER, INODE, Terms.TIMES.expiryNanos() + 1))
        .isFalse();
    term.end(WRITER);
    assertThat(term.grantor.isCleanOrRecall(READER, INODE, Terms.TIMES.expiryNanos() + 1)).isTrue();
  }

  @Test
  void onlyASoleHolderGetsAWriteLease() {
    keepAlive(READER, 0);
    keepAlive(WRITER, 0);
    List<Lease> read = term.grantor.grantRead(new ReadSet(WRITER, List.of(INODE), 100));
    assertThat(term.grantor.grantWrite(read, new Written(WRITER, 6, List.of()), 0))
        .as("a refused change touches nothing")
        .isEqualTo(read);
    assertThat(term.grantor.grantWrite(read, new Written(WRITER, 7, List.of(INODE)), 0))
        .containsExactly(new Lease(INODE, Lease.Kind.WRITE));
    assertThat(read()).as("while it may be changed there").isEmpty();
    term.clean(WRITER, 7);
    assertThat(read()).isEqualTo(read);
    assertThat(term.grantor.grantWrite(read, new Written(WRITER, 8, List.of(INODE)), 0))
        .as("beside a reader")
        .isEqualTo(read);
    assertThat(term.grantor.isCleanOrRecall(READER, INODE, 0)).isTrue();
  }

  /** Rows of the state come by session, not in the order of the log. */
  @Test
  void aFormerWriterDoesNotHideTheCurrentOne() {
    SessionId third = new SessionId(99);
    keepAlive(WRITER, 0);
    term.table.writers.add(READER, 7, List.of(INODE));
    term.table.writers.add(WRITER, 3, List.of(INODE));
    term.clean(WRITER, 3);
    assertThat(term.grantor.isCleanOrRecall(third, INODE, 0)).isFalse();
    term.clean(READER, 7);
    assertThat(term.grantor.isCleanOrRecall(third, INODE, 0)).isTrue();
  }

  /** Its kernel may have been read of it long before. */
  @Test
  void inodesThatAFlushHasCreatedAreRecalled() {
    keepAlive(READER, 0);
    term.grantor.flushed(new Written(READER, 7, List.of(INODE)), 100);
    term.clean(READER, 7);
    assertThat(term.table.isFree(write(WRITER), 0)).isFalse();
    recallAndRelease(0);
    assertThat(term.table.isFree(write(WRITER), 0)).isTrue();
  }

  @Test
  void aNewLeaderAdmitsNoChangeUntilEarlierLeasesAreInvalidated() {
    TermLeases next = Terms.begin(TERM + 1, List.of(READER, WRITER), leases(8));
    assertThat(next.table.isFree(write(WRITER), 0)).isFalse();
    next.sessions.keepAlive(READER, new Generation(TERM, 0), false, 0);
    assertThat(next.table.isFree(write(WRITER), 0)).as("still in the old generation").isFalse();
    next.sessions.keepAlive(READER, new Generation(TERM + 1, 0), false, SECOND);
    assertThat(next.table.isFree(write(WRITER), SECOND)).isTrue();
    assertThat(next.table.isFree(write(READER), SECOND)).isFalse();
    next.tick(10 * SECOND + 1);
    assertThat(next.table.isFree(write(READER), 10 * SECOND + 1)).isTrue();
  }

  @Test
  void aFullTableRecallsLeases() {
    keepAlive(READER, 0);
    for (int inode = 1; inode <= 8; inode++) {
      term.grantor.grantRead(new ReadSet(READER, List.of(new InodeId(inode)), 100));
    }
    assertThat(term.grantor.grantRead(new ReadSet(READER, List.of(new InodeId(9)), 100))).isEmpty();
    term.tick(0);
    assertThat(term.table.outbox.send(READER, 0)).isNotEmpty();
  }

  private boolean isCurrent(Generation sureOf, long ledNanos) {
    return term.table.isCurrent(new ReadSet(READER, List.of(INODE), 100), sureOf, ledNanos);
  }

  @Test
  void onlyAQueryOfTheCurrentGenerationSkipsTheBarrier() {
    keepAlive(READER, 0);
    assertThat(isCurrent(NOW, 1)).isTrue();
    assertThat(isCurrent(Generation.NONE, 1)).isFalse();
    assertThat(isCurrent(new Generation(TERM + 1, 0), 1)).isFalse();
    assertThat(term.table.isCurrent(new ReadSet(READER, List.of(), 100), NOW, 1))
        .as("what no lease covers")
        .isFalse();
  }

  @Test
  void aChangeInFlightMayHaveBeenCommittedByAnotherLeader() {
    keepAlive(READER, 0);
    term.table.inFlight.begin(change(WRITER));
    assertThat(isCurrent(NOW, 1)).isFalse();
  }

  @Test
  void aWriterMayHaveFlushedToAnotherLeader() {
    keepAlive(READER, 0);
    keepAlive(WRITER, 0);
    read();
    recallAndRelease(2);
    assertThat(isCurrent(NOW, 1)).as("after a reader").isTrue();

    term.table.writers.add(WRITER, 7, List.of(INODE));
    term.grantor.isCleanOrRecall(READER, INODE, 3);
    long number = term.table.outbox.send(WRITER, 3).getFirst().number();
    term.table.released(WRITER, List.of(new Recalled.Done(number, 0)), 4);
    assertThat(isCurrent(NOW, 3)).isFalse();
    assertThat(isCurrent(NOW, 5)).isTrue();
  }

  private static Change change(SessionId by) {
    return new Change(by, Footprints.write(INODE), CHANGED);
  }

  /** Whether a session that changes the inode gets a lease with the outcome. */
  private boolean keeps(SessionId by, long now) {
    keepAlive(by, now);
    Footprint make = Footprints.create(INODE, FileName.of("x"));
    ReadSet read = new ReadSet(by, List.of(INODE), 100);
    return !term.grantor
        .grantRead(term.grantor.selectForOutcome(new Change(by, make, CHANGED), read, now))
        .isEmpty();
  }

  private void respondToRecall(SessionId by) {
    term.table.released(
        by, List.of(new Recalled.Done(term.table.outbox.send(by, 0).getFirst().number(), 0)), 0);
  }

  /** Two change it in turns, until the next turn would be the fourth. */
  private void alternateThreeTimes() {
    for (SessionId by : List.of(READER, WRITER, READER, WRITER)) {
      assertThat(keeps(by, 0)).isTrue();
    }
  }

  @Test
  void anInodeThatIsChangedInTurnIsRecalledAtOnce() {
    alternateThreeTimes();
    assertThat(term.table.outbox.due()).isEmpty();
    assertThat(keeps(READER, 0)).isFalse();
    assertThat(term.table.outbox.send(READER, 0))
        .extracting(Recall::kind)
        .containsExactly(AwaitRecall.Kind.DROP);
    assertThat(keeps(WRITER, 0)).isFalse();
    respondToRecall(WRITER);
    assertThat(keeps(WRITER, 0)).as("after two changes in a row").isTrue();
  }

  @Test
  void anEarlyRecallPausesNoGrants() {
    keepAlive(READER, 0);
    read();
    assertThat(term.budget.recallEarly(WRITER, INODE, 0)).isTrue();
    respondToRecall(READER);
    assertThat(term.budget.recallEarly(WRITER, INODE, 0)).isFalse();
    assertThat(read()).hasSize(1);
  }

  @Test
  void anEarlyRecallLeavesLateReadersAndWritersAlone() {
    keepAlive(READER, 0);
    read();
    assertThat(term.budget.recallEarly(WRITER, INODE, 3 * SECOND)).isFalse();
    term.table.writers.add(READER, 7, List.of(INODE));
    assertThat(term.budget.recallEarly(WRITER, INODE, 0)).isFalse();
    assertThat(term.table.outbox.due()).isEmpty();
    assertThat(term.contention.takeContended())
        .as("a guess must not end a stale session")
        .isEmpty();
  }

  @Test
  void anEndedSessionGetsNoRecalls() {
    keepAlive(READER, 0);
    read();
    term.grantor.isFreeOrRecall(write(WRITER), 0);
    term.end(READER);
    assertThat(term.table.outbox.due()).isEmpty();
  }

  @Test
  void aReleaseThatMatchesNoRecallIsIgnored() {
    keepAlive(READER, 0);
    assertThat(read()).hasSize(1);
    term.table.released(READER, List.of(new Recalled.Done(7, 0)), 0);
    assertThat(term.table.isFree(write(WRITER), 0)).isFalse();
  }

  @Test
  void aWriteLeaseThatIsUsedEndsTheAlternation() {
    alternateThreeTimes();
    term.grantor.flushed(new Written(WRITER, 7, List.of(INODE)), 100);
    term.clean(WRITER, 7);
    assertThat(keeps(READER, 0)).isTrue();
  }

  @Test
  void onlyTheLeasesWithinADeletedSnapshotAreRecalled() {
    keepAlive(READER, 0);
    List<InodeId> read = List.of(INODE, SnapshotIds.of(1, INODE), SnapshotIds.of(2, INODE));
    assertThat(term.grantor.grantRead(new ReadSet(READER, read, 100))).hasSize(3);

    term.deletedSnapshots.add(2);
    term.tick(0);

    assertThat(term.table.outbox.send(READER, 0))
        .extracting(Recall::inode)
        .containsExactly(read.getLast());
  }

  @Test
  void aPauseEndsTheAlternation() {
    alternateThreeTimes();
    assertThat(keeps(READER, SECOND)).isTrue();
  }
}
