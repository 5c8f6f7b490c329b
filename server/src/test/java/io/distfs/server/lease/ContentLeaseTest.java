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

  private final LeaseTable table =
      new LeaseTable(7, 100, List.of(), new LeaseTimes(8 * SECOND, 10 * SECOND), 0);

  @BeforeEach
  void read() {
    table.heard(READER, Generation.NONE, 0);
    table.heard(WRITER, Generation.NONE, 0);
    table.look(new Told(READER, FILE, 100), 0);
  }

  private Recall recall(List<InodeId> contents) {
    table.clear(WRITER, WANTED, contents, 0);
    return table.recalls(READER, 0).getFirst();
  }

  private void respond(Recall recall, boolean keepsContent) {
    table.givenBack(READER, List.of(new Recalled.Done(recall.number(), 0, keepsContent)), 0);
  }

  private void takeContentLease() {
    table.enableContentLeases(READER);
    respond(recall(List.of()), true);
  }

  @Test
  void olderMountsGetAPlainRecall() {
    assertThat(recall(List.of()).kind()).isEqualTo(AwaitRecall.Kind.DROP);
  }

  @Test
  void onlyChangesOfContentWaitForIt() {
    takeContentLease();
    assertThat(table.isFree(WRITER, WANTED, List.of(), 0)).isTrue();
    assertThat(table.isFree(WRITER, WANTED, FILE, 0)).isFalse();

    Recall recall = recall(FILE);
    assertThat(recall.kind()).isEqualTo(AwaitRecall.Kind.DROP);
    assertThat(table.isFree(WRITER, WANTED, List.of(), 0)).as("for AWAIT_LEASE").isFalse();
    respond(recall, false);

    assertThat(table.isFree(WRITER, WANTED, FILE, 0)).isTrue();
  }

  @Test
  void itPreventsWriteLeases() {
    takeContentLease();

    List<Lease> read = table.look(new Told(WRITER, FILE, 100), 0);

    assertThat(table.widen(read, new Written(WRITER, 1, FILE), 0))
        .extracting(Lease::kind)
        .containsExactly(Lease.Kind.READ);
  }

  @Test
  void closedFileLeavesNoLease() {
    table.enableContentLeases(READER);

    respond(recall(List.of()), false);

    assertThat(table.leaseCount()).isZero();
  }

  @Test
  void writeSupersedesARecallOfAttributes() {
    table.enableContentLeases(READER);
    Recall first = recall(List.of());
    Recall second = recall(FILE);

    respond(first, true);
    assertThat(table.isFree(WRITER, WANTED, FILE, 0)).isFalse();
    respond(second, false);
    assertThat(table.isFree(WRITER, WANTED, FILE, 0)).isTrue();
  }

  @Test
  void itExpiresWithTheReadLeases() {
    takeContentLease();

    table.tick(11 * SECOND);

    assertThat(table.leaseCount()).isZero();
  }
}
