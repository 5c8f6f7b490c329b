package io.distfs.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.Written;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLease;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.Recalled;
import io.distfs.shared.transport.NotLeaderException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FlushBarrierTest {
  private static final SessionId WRITER = new SessionId(1);
  private static final SessionId READER = new SessionId(2);
  private static final long LIMIT = Duration.ofSeconds(10).toNanos();

  private final Set<SessionId> stale = new HashSet<>();
  private final Leases leases = new Leases(() -> 0);
  private final FlushBarrier barrier = new FlushBarrier(leases);
  private final TermLeases term =
      Terms.begin(
          new LeaseSessions(1, List.of(), Terms.TIMES, stale::contains, 0),
          LeaseBudget.Limits.OF_HEAP);

  @BeforeEach
  void lead() {
    term.table.writers.add(WRITER, 1, List.of(InodeId.ROOT));
    leases.replace(term);
  }

  private CompletableFuture<Set<SessionId>> request(long nowNanos) {
    CompletableFuture<Set<SessionId>> done = barrier.request(_ -> true);
    barrier.advance(nowNanos);
    return done;
  }

  private AwaitRecall.Recall receive(long nowNanos) {
    term.sessions.keepAlive(WRITER, Generation.NONE, false, nowNanos);
    barrier.advance(nowNanos);
    return term.table.outbox.send(WRITER, nowNanos).getFirst();
  }

  private void respond(AwaitRecall.Recall recall, long nowNanos) {
    term.table.released(WRITER, List.of(new Recalled.Done(recall.number(), 0)), nowNanos);
    barrier.advance(nowNanos);
  }

  @Test
  void requestDuringARoundNeedsAnotherFlush() {
    term.sessions.keepAlive(READER, Generation.NONE, false, 0);
    var first = request(0); // before this leader has heard the writer
    AwaitRecall.Recall recall = receive(0);
    var second = request(0);
    assertThat(first).isNotDone();
    respond(recall, 0);
    assertThat(first).isCompletedWithValue(Set.of());
    assertThat(second).isNotDone();
    respond(receive(0), 0);
    assertThat(second).isCompletedWithValue(Set.of());
    assertThat(term.table.outbox.send(READER, 0)).isEmpty();
    assertThat(term.grantor.isCleanOrRecall(READER, InodeId.ROOT, 0))
        .as("the write lease is released")
        .isFalse();
  }

  @Test
  void lateResponseDoesNotCountForTheNextRound() {
    var first = request(0);
    AwaitRecall.Recall late = receive(0);
    var second = request(LIMIT);
    assertThat(first).isCompletedWithValue(Set.of(WRITER));
    respond(late, LIMIT);
    assertThat(second).isNotDone();
  }

  @Test
  void neitherABarrierNorBackgroundWorkContendsWithAStaleWriter() {
    stale.add(WRITER);
    assertThat(request(0)).isCompletedWithValue(Set.of(WRITER));
    term.grantor.isFreeOrRecall(
        new WriteSet(
            SessionId.SYSTEM, List.of(new AwaitLease.Wanted(InodeId.ROOT, false)), List.of()),
        0);
    assertThat(term.contention.takeContended()).isEmpty();
  }

  @Test
  void leasesThatPredateAQuotaAreAwaitedUntilTheyAreReportedClean() {
    term.revocations.revokeAll(List.of(new Written(WRITER, 1, List.of(InodeId.ROOT))), 0);
    var done = request(0);
    respond(receive(0), 0); // the writer was not heard before, so this is only the flush
    term.tick(0);
    AwaitRecall.Recall recall = receive(0);
    assertThat(recall.inode()).isEqualTo(InodeId.ROOT);
    respond(recall, 0);
    assertThat(done).isNotDone();

    term.table.writers.add(WRITER, 2, List.of(InodeId.ROOT));
    term.tick(0);
    assertThat(term.table.outbox.send(WRITER, 0)).as("recalls of a later lease").isEmpty();
    term.clean(WRITER, 1);
    barrier.advance(0);
    assertThat(done).isCompletedWithValue(Set.of());
  }

  @Test
  void revokedLeasesOfCleanAndEndedSessionsAreNotAwaited() {
    term.sessions.keepAlive(READER, Generation.NONE, false, 0);
    term.clean(READER, 1);
    List<InodeId> root = List.of(InodeId.ROOT);
    term.revocations.revokeAll(
        List.of(new Written(WRITER, 1, root), new Written(READER, 1, root)), 0);
    term.end(WRITER);
    assertThat(request(0)).isCompletedWithValue(Set.of());
  }

  @Test
  void requestFailsWhenLeadershipEnds() {
    var done = request(0);
    leases.replace(null);
    barrier.advance(0);
    assertThat(done.exceptionNow()).isInstanceOf(NotLeaderException.class);
  }
}
