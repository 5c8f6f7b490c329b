package io.distfs.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.id.InodeId;
import io.distfs.shared.id.SessionId;
import io.distfs.shared.message.AwaitRecall;
import io.distfs.shared.message.Generation;
import io.distfs.shared.message.Recalled;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LeaseBudgetTest {
  private static final SessionId SMALL = new SessionId(1);
  private static final SessionId LARGE = new SessionId(2);

  private final TermLeases term =
      Terms.begin(7, List.of(), new LeaseBudget.Limits(1 << 30, 100_000));

  private static List<InodeId> inodes(int count, long stride) {
    return LongStream.rangeClosed(1, count).mapToObj(i -> new InodeId(i * stride)).toList();
  }

  private int lease(SessionId session, List<InodeId> inodes) {
    term.sessions.keepAlive(session, Generation.NONE, false, 0);
    return term.grantor.grantRead(new ReadSet(session, inodes, 100)).size();
  }

  private int release(SessionId session) {
    List<Recalled.Done> done =
        term.table.outbox.send(session, 0).stream()
            .map(recall -> new Recalled.Done(recall.number(), 0))
            .toList();
    term.table.released(session, done, 0);
    return done.size();
  }

  @Test
  void scatteredLeasesAreBoundedByTheirMemoryAndStarveNoOtherSession() {
    assertThat(lease(LARGE, inodes(1000, 1 << 16))).isBetween(300, 320);
    assertThat(lease(SMALL, inodes(1000, 1))).isEqualTo(1000);
  }

  @Test
  void largestHolderReleasesAWindowAtATimeUntilThereIsRoom() {
    lease(SMALL, inodes(1000, 1));
    lease(LARGE, inodes(50_000, 20));
    for (int round = 0; round < 2; round++) {
      term.tick(0);
      term.tick(0);
      assertThat(term.table.outbox.due()).containsExactly(LARGE);
      assertThat(release(LARGE)).isEqualTo(AwaitRecall.RECALLS_MAX);
    }
    term.tick(0);
    assertThat(term.table.outbox.due()).isEmpty();
  }

  @Test
  void evictedLeaseCountsUntilItsRecallIsAnswered() {
    List<InodeId> inodes = inodes(10, 1);
    lease(SMALL, inodes);
    assertThat(term.budget.evicted(SMALL, inodes(20, 1), 0)).isTrue();
    assertThat(term.table.holders.total().leases)
        .as("a grant may have overtaken the report")
        .isEqualTo(10);
    assertThat(lease(SMALL, inodes)).isZero();

    assertThat(release(SMALL)).isEqualTo(10);
    assertThat(term.table.holders.total().leases).isZero();
    assertThat(term.budget.recallCount()).isZero();
  }

  @Test
  void reportsWaitWhileTooManyRecallsAreOpen() {
    List<InodeId> many = inodes(LeaseBudget.OPEN_RECALLS_MAX, 1);
    lease(LARGE, many);
    lease(SMALL, inodes(1, 1));
    assertThat(term.budget.evicted(LARGE, many, 0)).isTrue();
    assertThat(term.budget.evicted(SMALL, inodes(1, 1), 0)).isFalse();
    release(LARGE);
    term.tick(0);
    assertThat(term.budget.evicted(SMALL, inodes(1, 1), 0)).isTrue();
  }
}
