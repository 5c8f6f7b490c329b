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

  private final LeaseTable table =
      new LeaseTable(
          7,
          100,
          List.of(),
          new LeaseTimes(8_000_000_000L, 10_000_000_000L),
          0,
          new LeaseBudget.Limits(1 << 30, 100_000));

  private static List<InodeId> inodes(int count, long stride) {
    return LongStream.rangeClosed(1, count).mapToObj(i -> new InodeId(i * stride)).toList();
  }

  private int lease(SessionId session, List<InodeId> inodes) {
    table.heard(session, Generation.NONE, 0);
    return table.look(new Told(session, inodes, 100), 0).size();
  }

  private int release(SessionId session) {
    List<Recalled.Done> done =
        table.recalls(session, 0).stream()
            .map(recall -> new Recalled.Done(recall.number(), 0))
            .toList();
    table.givenBack(session, done, 0);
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
      table.tick(0);
      table.tick(0);
      assertThat(table.recalled()).containsExactly(LARGE);
      assertThat(release(LARGE)).isEqualTo(AwaitRecall.RECALLS_MAX);
    }
    table.tick(0);
    assertThat(table.recalled()).isEmpty();
  }

  @Test
  void evictedLeaseCountsUntilItsRecallIsAnswered() {
    List<InodeId> inodes = inodes(10, 1);
    lease(SMALL, inodes);
    assertThat(table.evicted(SMALL, inodes(20, 1), 0)).isTrue();
    assertThat(table.leaseCount()).as("a grant may have overtaken the report").isEqualTo(10);
    assertThat(lease(SMALL, inodes)).isZero();

    assertThat(release(SMALL)).isEqualTo(10);
    assertThat(table.leaseCount()).isZero();
    assertThat(table.recallCount()).isZero();
  }

  @Test
  void reportsWaitWhileTooManyRecallsAreOpen() {
    List<InodeId> many = inodes(LeaseBudget.OPEN_RECALLS_MAX, 1);
    lease(LARGE, many);
    lease(SMALL, inodes(1, 1));
    assertThat(table.evicted(LARGE, many, 0)).isTrue();
    assertThat(table.evicted(SMALL, inodes(1, 1), 0)).isFalse();
    release(LARGE);
    table.tick(0);
    assertThat(table.evicted(SMALL, inodes(1, 1), 0)).isTrue();
  }
}
