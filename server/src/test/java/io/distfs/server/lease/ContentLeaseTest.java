package io.distfs.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.rules.row.Written;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLease.Wanted;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.AwaitRecall.Recall;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.Lease;
import io.distfs.shared.message.Recalled;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A content lease outlasts changes of attributes, and nothing else. */
class ContentLeaseTest {
  private static final long SECOND = 1_000_000_000L;
  private static final SessionId READER = new SessionId(1);
  private static final SessionId WRITER = new SessionId(2);
  private static final List<InodeId> FILE = List.of(new InodeId(34));
  private static final List<Wanted> WANTED = List.of(new Wanted(FILE.getFirst(), false));

  private final TermLeases term = Terms.begin(7, List.of(), LeaseBudget.Limits.OF_HEAP);

  @BeforeEach
  void read() {
    term.sessions.keepAlive(READER, Generation.NONE, false, 0);
    term.sessions.keepAlive(WRITER, Generation.NONE, false, 0);
    term.grantor.grantRead(new ReadSet(READER, FILE, 100));
  }

  private Recall recall(List<InodeId> contents) {
    term.grantor.isFreeOrRecall(new WriteSet(WRITER, WANTED, contents), 0);
    return term.table.outbox.send(READER, 0).getFirst();
  }

  private void respond(Recall recall, boolean keepsContent) {
    term.table.released(READER, List.of(new Recalled.Done(recall.number(), 0, keepsContent)), 0);
  }

  private void takeContentLease() {
    respond(recall(List.of()), true);
  }

  @Test
  void onlyChangesOfContentWaitForIt() {
    takeContentLease();
    assertThat(term.table.isFree(new WriteSet(WRITER, WANTED, List.of()), 0)).isTrue();
    assertThat(term.table.isFree(new WriteSet(WRITER, WANTED, FILE), 0)).isFalse();

    Recall recall = recall(FILE);
    assertThat(recall.kind()).isEqualTo(AwaitRecall.Kind.DROP);
    assertThat(term.table.isFree(new WriteSet(WRITER, WANTED, List.of()), 0))
        .as("for AWAIT_LEASE")
        .isFalse();
    respond(recall, false);

    assertThat(term.table.isFree(new WriteSet(WRITER, WANTED, FILE), 0)).isTrue();
  }

  @Test
  void itPreventsWriteLeases() {
    takeContentLease();

    List<Lease> read = term.grantor.grantRead(new ReadSet(WRITER, FILE, 100));

    assertThat(term.grantor.grantWrite(read, new Written(WRITER, 1, FILE), 0))
        .extracting(Lease::kind)
        .containsExactly(Lease.Kind.READ);
  }

  @Test
  void closedFileLeavesNoLease() {
    respond(recall(List.of()), false);

    assertThat(term.table.holders.total().leases).isZero();
  }

  @Test
  void writeSupersedesARecallOfAttributes() {
    Recall first = recall(List.of());
    Recall second = recall(FILE);

    respond(first, true);
    assertThat(term.table.isFree(new WriteSet(WRITER, WANTED, FILE), 0)).isFalse();
    respond(second, false);
    assertThat(term.table.isFree(new WriteSet(WRITER, WANTED, FILE), 0)).isTrue();
  }

  @Test
  void itExpiresWithTheReadLeases() {
    takeContentLease();

    term.tick(11 * SECOND);

    assertThat(term.table.holders.total().leases).isZero();
  }
}
