package io.distfs.shared.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SharedBudgetTest {
  private static final int MIB = 1 << 20;

  private final SharedBudget budget =
      new SharedBudget(new SharedBudget.Limits(4 * MIB, 3 * MIB, 2 * MIB));
  private final Map<String, SharedBudget.Account> accounts = new HashMap<>();
  private final List<String> told = new ArrayList<>();

  private SharedBudget.Claim claim(String connection, int bytes, boolean isGranted) {
    var account = accounts.computeIfAbsent(connection, _ -> new SharedBudget.Account());
    var claim = budget.new Claim(account, bytes, () -> told.add(connection));
    assertThat(claim.acquire()).isEqualTo(isGranted);
    return claim;
  }

  @Test
  void whoFindsNoRoomIsToldOnceWhenThereIs() {
    var first = claim("a", 3 * MIB, true);
    var second = claim("b", MIB, true);
    claim("c", MIB, false);
    assertThat(told).isEmpty();
    first.release();
    second.release();
    assertThat(told).containsExactly("c");
  }

  @Test
  void whoIsForgottenIsNotTold() {
    var all = claim("a", 8 * MIB, true);
    claim("b", MIB, false).release();
    all.release();
    assertThat(told).isEmpty();
    assertThat(budget.usedBytes()).isZero();
    assertThat(budget.waitingClaims()).isZero();
  }

  @Test
  void connectionsAlternate() {
    var all = claim("other", 4 * MIB, true);
    List.of("a", "a", "a", "b", "b", "b").forEach(name -> claim(name, MIB / 2, false));
    all.release();
    assertThat(told).containsExactly("a", "b", "a", "b", "a", "b");
  }

  @Test
  void connectionsThatHoldMemoryLeaveSomeForOthers() {
    claim("a", 2 * MIB, true);
    claim("a", MIB, false);
    claim("b", MIB, true);
    claim("b", MIB, false);
    claim("c", MIB, true);
    claim("d", SharedBudget.ALLOWANCE_BYTES, true);
  }

  @Test
  void responseThatIsNotProducedLosesItsGrantAndIsChargedLater() {
    var hung = new ResponseClaim(budget, new SharedBudget.Account(), 4 * MIB, () -> {});
    assertThat(hung.acquire()).isTrue();
    claim("a", MIB, false);
    long now = System.nanoTime();
    budget.tick(now);
    budget.tick(now);
    assertThat(told).isEmpty();
    budget.tick(now + SharedBudget.TICK_NANOS);
    assertThat(told).containsExactly("a");
    Runnable release = hung.complete(4 * MIB);
    assertThat(budget.usedBytes()).isEqualTo(5 * MIB);
    release.run();
    assertThat(budget.usedBytes()).isEqualTo(MIB);
  }

  @Test
  void claimThatIsFilledWhileItWaitsIsNotGrantedLater() {
    int bytes = 1 << 20;
    SharedBudget small = new SharedBudget(new SharedBudget.Limits(bytes, bytes, bytes));
    SharedBudget.Claim holder = small.new Claim(new SharedBudget.Account(), bytes, () -> {});
    SharedBudget.Claim timedOut = small.new Claim(new SharedBudget.Account(), bytes, () -> {});
    assertThat(holder.acquire()).isTrue();
    assertThat(timedOut.acquire()).isFalse();

    timedOut.fill(100);
    timedOut.release();
    holder.release();

    assertThat(small.usedBytes()).isZero();
    assertThat(small.waitingClaims()).isZero();
  }
}
