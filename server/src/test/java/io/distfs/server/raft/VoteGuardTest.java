package io.distfs.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class VoteGuardTest {
  private long seconds;
  private long applied;
  private final VoteGuard guard =
      new VoteGuard(
          Duration.ofSeconds(1), () -> 3, () -> applied, () -> TimeUnit.SECONDS.toNanos(seconds));

  private boolean admits(String candidate, long logEnd) {
    return guard.admits(
        RequestVoteRequest.newBuilder()
            .setServerId(candidate)
            .setLastLogTerm(1)
            .setLastLogIndex(logEnd)
            .buildPartial());
  }

  @Test
  void aDeadVoterDelaysTheElectionForThreeTimeouts() {
    assertThat(admits("a", 5)).isFalse();
    seconds = 3;
    assertThat(admits("a", 5)).isTrue();
  }

  @Test
  void aNewerLogThatNeverWinsIsPreferredForThirtyTimeouts() {
    assertThat(admits("a", 5)).isFalse();
    for (seconds = 100; seconds < 130; seconds++) {
      assertThat(admits("b", 6)).isTrue();
      assertThat(admits("a", 5)).isFalse();
    }
    assertThat(admits("a", 5)).isTrue();
  }

  @Test
  void afterCatchingUpOnlyCommitsCount() {
    guard.leaderCommitted(6);
    assertThat(admits("a", 6)).isFalse();
    applied = 6;
    assertThat(admits("a", 6)).isTrue();
    seconds = 100;
    assertThat(admits("b", 5)).isFalse();
  }
}
