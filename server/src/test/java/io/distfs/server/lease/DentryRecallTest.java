package io.distfs.server.lease;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitLease.Wanted;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.AwaitRecall.Recall;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.Recalled;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What an unlink or rename asks of a mount whose kernel caches a dentry. */
class DentryRecallTest {
  private static final long MILLI = 1_000_000L;
  private static final SessionId READER = new SessionId(1);
  private static final SessionId WRITER = new SessionId(2);
  private static final InodeId FILE = new InodeId(34);
  private static final WriteSet CHMOD = change(false);
  private static final WriteSet UNLINK = change(true);

  private final TermLeases term = Terms.begin(7, List.of(), LeaseBudget.Limits.OF_HEAP);

  private static WriteSet change(boolean losesName) {
    return new WriteSet(WRITER, List.of(new Wanted(FILE, losesName)), List.of());
  }

  @BeforeEach
  void read() {
    term.sessions.keepAlive(READER, Generation.NONE, false, 0);
    term.sessions.keepAlive(WRITER, Generation.NONE, false, 0);
    requireNonNull(term.sessions.get(READER)).takesRecallReasons = true;
    term.grantor.grantRead(new ReadSet(READER, List.of(FILE), 100));
  }

  private List<Recall> recalls(WriteSet change) {
    assertThat(term.grantor.isFreeOrRecall(change, 0)).isFalse();
    return term.table.outbox.send(READER, 0);
  }

  private Recall respond(WriteSet change, int namedMillis, boolean keepsContent) {
    Recall recall = recalls(change).getFirst();
    term.table.released(
        READER, List.of(new Recalled.Done(recall.number(), namedMillis, keepsContent)), 0);
    return recall;
  }

  @Test
  void aRemovalRecallsOnceAndThenWaitsForTheTimeout() {
    assertThat(respond(UNLINK, 500, false).losesName()).isTrue();

    assertThat(recalls(UNLINK)).isEmpty();
    assertThat(term.table.isFree(UNLINK, 499 * MILLI)).isFalse();
    assertThat(term.table.isFree(UNLINK, 500 * MILLI)).isTrue();
  }

  @Test
  void aRemovalRecallsADentryThatHasOutlastedItsLease() {
    assertThat(respond(CHMOD, 500, false).losesName()).isFalse();

    assertThat(respond(UNLINK, 0, true).losesName()).isTrue();

    assertThat(term.table.isFree(UNLINK, 0)).isTrue();
    assertThat(term.table.holders.total().leases).as("that recall grants nothing").isZero();
  }

  @Test
  void aContentLeaseOutlastsTheRecallOfADentry() {
    respond(CHMOD, 500, true);

    assertThat(respond(UNLINK, 0, true).kind()).isEqualTo(AwaitRecall.Kind.DROP_ATTRIBUTES);

    assertThat(term.table.holders.total().leases).isOne();
  }

  @Test
  void aRepeatedRecallHasNoReasonAfterARollbackOfTheMount() {
    assertThat(recalls(UNLINK)).extracting(Recall::losesName).containsExactly(true);

    requireNonNull(term.sessions.get(READER)).takesRecallReasons = false;
    term.tick(1000 * MILLI);

    assertThat(term.table.outbox.send(READER, 1000 * MILLI))
        .extracting(Recall::losesName)
        .containsExactly(false);
  }
}
