package io.distfs.client.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.client.cache.Validity;
import io.distfs.client.fake.FakeClock;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.AwaitRecall;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which recalls wait for the end of this mount's turn. */
class TurnsTest {
  private static final InodeId FOLDER = new InodeId(7);
  private static final AwaitRecall.Recall SHARE =
      new AwaitRecall.Recall(1, FOLDER, AwaitRecall.Kind.SHARE);
  private static final AwaitRecall.Recall DROP =
      new AwaitRecall.Recall(2, FOLDER, AwaitRecall.Kind.DROP);

  private final FakeClock clock = new FakeClock();
  private final WriteLeases leases =
      new WriteLeases(new HeldLeases(clock, Validity.ofNanos(clock, 0)), clock);
  private final Turns turns = new Turns(leases, clock, () -> true);

  @BeforeEach
  void lease() {
    leases.born(FOLDER);
  }

  @Test
  void whoOnlyLooksNeverWaits() {
    assertThat(turns.isOwn(SHARE)).isFalse();
    assertThat(turns.isOwn(SHARE)).isFalse();
  }

  @Test
  void aTurnEndsHoweverBusyItsMountIs() {
    assertThat(turns.isOwn(DROP)).isFalse();
    for (int i = 0; i < 8; i++) {
      assertThat(turns.isOwn(DROP)).isTrue();
      clock.advance(Duration.ofMillis(5));
      leases.dirtied(List.of(FOLDER), List.of());
    }

    assertThat(turns.isOwn(DROP)).isFalse();
  }

  @Test
  void withoutWriteBehindChangesDoNotExtendATurn() {
    Turns brief = new Turns(leases, clock, () -> false);
    assertThat(brief.isOwn(DROP)).isFalse();
    clock.advance(Duration.ofMillis(10));
    leases.dirtied(List.of(FOLDER), List.of());

    assertThat(brief.isOwn(DROP)).isFalse();
  }

  @Test
  void aTurnEndsWhenNothingIsChanged() {
    assertThat(turns.isOwn(DROP)).isFalse();
    clock.advance(Duration.ofMillis(10));

    assertThat(turns.isOwn(DROP)).isFalse();
  }
}
