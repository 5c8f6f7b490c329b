package io.distfs.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WakeOrderTest {
  private static final long MILLISECOND = 1_000_000;

  /** How many of four followers hear of an entry at once that comes at this time. */
  private static int told(WakeOrder order, long nanos) {
    int told = 0;
    for (int follower = 0; follower < 4; follower++) {
      if (order.isNeeded(nanos + follower)) {
        order.woke(nanos + follower);
        told++;
      }
    }
    return told;
  }

  @Test
  void eachEntryGoesToAMajorityAtOnce() {
    WakeOrder order = new WakeOrder(() -> 2);
    for (int entry = 0; entry < 5; entry++) {
      assertThat(told(order, entry * MILLISECOND)).isEqualTo(2);
    }
  }

  @Test
  void aFollowerThatIsAwakeAloneHearsOfEveryEntry() {
    WakeOrder order = new WakeOrder(() -> 1);
    for (int entry = 0; entry < 5; entry++) {
      assertThat(order.isNeeded(entry * MILLISECOND)).isTrue();
      order.woke(entry * MILLISECOND);
    }
  }

  @Test
  void allHearAtOnceForAWhileWhereTwoCommitsInARowWaitedForTheLast() {
    WakeOrder order = new WakeOrder(() -> 1);
    assertThat(told(order, MILLISECOND)).isEqualTo(1);
    order.lateOnesAreDue(true, 2 * MILLISECOND);
    order.lateOnesAreDue(false, 3 * MILLISECOND);
    order.lateOnesAreDue(true, 4 * MILLISECOND);
    assertThat(told(order, 5 * MILLISECOND)).isEqualTo(1);
    order.lateOnesAreDue(true, 6 * MILLISECOND);
    assertThat(told(order, 7 * MILLISECOND)).isEqualTo(4);
    assertThat(told(order, 20 * MILLISECOND)).isEqualTo(1);
  }

  @Test
  void theHurryGrowsToASecondWhileCommitsKeepWaiting() {
    WakeOrder order = new WakeOrder(() -> 1);
    for (int commit = 0; commit < 10; commit++) {
      order.lateOnesAreDue(true, 0);
    }

    assertThat(told(order, 900 * MILLISECOND)).isEqualTo(4);
    assertThat(told(order, 1100 * MILLISECOND)).isEqualTo(1);
  }

  @Test
  void timesMayBeNegative() {
    assertThat(told(new WakeOrder(() -> 1), Long.MIN_VALUE + 1)).isEqualTo(1);
    assertThat(told(new WakeOrder(() -> 1), -MILLISECOND)).isEqualTo(1);
  }
}
