package io.distfs.shared.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RetryPolicyTest {
  private static final RetryPolicy POLICY =
      new RetryPolicy(RetryPolicy.FAILOVER, Duration.ofNanos(10), Duration.ofNanos(20));

  /** About to wrap around, as a monotonic clock may be. */
  private long nowNanos = Long.MAX_VALUE - 15;

  private long firstAttemptNanos;
  private int attempts;
  private RetryPolicy.Condition condition = RetryPolicy.Condition.ALWAYS;

  private int call(RetryPolicy policy, Errno... failures) {
    attempts = 0;
    return policy.call(
        () -> attempt(failures), condition, () -> nowNanos, pause -> nowNanos += pause.toNanos());
  }

  private int attempt(Errno[] failures) {
    attempts++;
    nowNanos += attempts == 1 ? firstAttemptNanos : 0;
    if (attempts <= failures.length) {
      throw new FsException(failures[attempts - 1], "attempt " + attempts);
    }
    return attempts;
  }

  @Test
  void listedErrnosAreRetriedAndOthersAreFinal() {
    assertThat(call(POLICY, Errno.EAGAIN, Errno.EHOSTDOWN)).isEqualTo(3);
    assertThatThrownBy(() -> call(POLICY, Errno.EAGAIN, Errno.EACCES))
        .hasMessage("EACCES: attempt 2");
  }

  @Test
  void failureAtTheLimitIsFinal() {
    assertThatThrownBy(() -> call(POLICY, Errno.EAGAIN, Errno.EAGAIN, Errno.ETIMEDOUT))
        .hasMessage("ETIMEDOUT: attempt 3");
  }

  @Test
  void limitThatHasPassedAllowsOneAttempt() {
    RetryPolicy late = RetryPolicy.whileDown(Duration.ofSeconds(-1));
    assertThat(call(late)).isEqualTo(1);
    assertThatThrownBy(() -> call(late, Errno.EHOSTDOWN)).hasMessage("EHOSTDOWN: attempt 1");
  }

  @Test
  void slowFirstAttemptUsesUpTheLimitUnlessItIsExcluded() {
    firstAttemptNanos = 100;
    assertThatThrownBy(() -> call(POLICY, Errno.EAGAIN)).hasMessage("EAGAIN: attempt 1");
    assertThatThrownBy(
            () -> call(POLICY.fromFirstFailure(), Errno.EAGAIN, Errno.EAGAIN, Errno.EAGAIN))
        .hasMessage("EAGAIN: attempt 3");
  }

  @Test
  void conditionEndsTheRetriesEarly() {
    condition = (_, attempt) -> attempt < 2;
    assertThatThrownBy(() -> call(POLICY, Errno.EAGAIN, Errno.EAGAIN))
        .hasMessage("EAGAIN: attempt 2");
  }

  @Test
  void interruptEndsThePause() {
    RetryPolicy policy = RetryPolicy.whileDown(RetryPolicy.NO_LIMIT);
    Errno[] failures = {Errno.EHOSTDOWN};
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> policy.call(() -> attempt(failures)))
        .isInstanceOf(InterruptedException.class);
  }
}
