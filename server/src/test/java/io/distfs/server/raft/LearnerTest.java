package io.distfs.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.shared.id.ServerId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Three voters and a learner that was restarted as one. */
class LearnerTest {
  @TempDir private Path folder;
  private Group group;
  private Member learner;
  private Set<ServerId> all;

  @BeforeEach
  void demoteAndRestartOne() throws Exception {
    group = new Group(folder, 4);
    all = ids(group.members());
    Member demoted = group.others(group.leader()).getFirst();
    RaftGroup three = new RaftGroup(ids(group.others(demoted)), Set.of(demoted.id()));
    reconfigure(three);
    group.purgeLogs();
    group.stop(demoted);
    try (StoppedMember stopped = StoppedMember.open(folder.resolve("server-" + demoted.id()))) {
      assertThat(Objects.requireNonNull(stopped).voters(group.cluster()))
          .containsExactly(three.voters());
    }
    learner = group.start(demoted.id());
    assertThat(learner.engine().group()).isEqualTo(three);
    group.add(group.members(), "acknowledged");
    group.awaitSame(learner, group.members());
  }

  @AfterEach
  void stop() {
    group.close();
  }

  @Test
  void promotedLearnerWithTheLongestLogIsElected() throws Exception {
    reconfigure(new RaftGroup(all, Set.of()));
    group.add(group.members(), "promoted");
    group.awaitSame(group.leader(), group.members());
    Member leader = group.leader();
    List<Member> behind =
        group.others(leader).stream().filter(member -> member != learner).toList();
    behind.forEach(member -> member.cut(true));
    long end = learner.engine().logEnd();
    CompletableFuture<Object> last = leader.propose("on the leader and the former learner only");
    soon(() -> learner.engine().logEnd() > end || last.isDone());

    kill(leader);

    // All three votes are needed, and the former learner grants none to a shorter log.
    assertSurvivorsCommit();
  }

  @Test
  @Tag("full")
  void learnerCountsInNoMajorityAndNoticesThatTheLeaderIsGone() {
    Member leader = group.leader();
    group.others(leader).stream().filter(member -> member != learner).forEach(group::stop);

    assertThat(leader.propose("lost"))
        .failsWithin(Group.ELECTION_MAX)
        .withThrowableOfType(ExecutionException.class);
    soon(() -> learner.engine().leader() == null);
    assertThat(learner.state().words()).doesNotContain("lost");
  }

  /**
   * A promotion is three entries: the learner is removed, the joint configuration, the new one. The
   * leader dies when the voters and the learner have received so many of them.
   */
  @ParameterizedTest
  @CsvSource({"0,1", "1,0", "1,1", "1,2", "2,2", "2,3", "3,2", "3,3"})
  @Tag("full")
  void nextLeaderCompletesAPromotion(int atVoters, int atLearner) throws Exception {
    Member leader = group.leader();
    long before = leader.engine().logEnd();
    Map<Member, Long> limits = new HashMap<>();
    group
        .others(leader)
        .forEach(member -> limits.put(member, before + (member == learner ? atLearner : atVoters)));
    limits.forEach((member, limit) -> member.deafWhen(() -> member.engine().logEnd() >= limit));
    RaftGroup promoted = new RaftGroup(all, Set.of());
    CompletableFuture<Void> change = leader.engine().reconfigure(promoted);
    soon(
        () ->
            change.isCompletedExceptionally()
                || limits.entrySet().stream()
                    .allMatch(each -> each.getKey().engine().logEnd() >= each.getValue()));

    kill(leader);
    reconfigure(promoted);

    assertSurvivorsCommit();
  }

  private void kill(Member leader) {
    leader.cut(true); // a leader that closes would name a successor
    group.stop(leader);
    for (Member member : group.members()) {
      member.cut(false);
      member.deafWhen(() -> false);
    }
  }

  private void assertSurvivorsCommit() throws Exception {
    group.add(group.members(), "after");
    group.awaitSame(group.leader(), group.members());
    assertThat(group.leader().state().words()).containsSubsequence("r0w0", "acknowledged", "after");
  }

  private void reconfigure(RaftGroup target) {
    await()
        .atMost(Group.ELECTION_MAX.multipliedBy(2))
        .ignoreException(ExecutionException.class)
        .untilAsserted(() -> group.leader().engine().reconfigure(target).get());
  }

  private static void soon(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(10)).atMost(Group.ELECTION_MAX).until(condition);
  }

  private static Set<ServerId> ids(Collection<Member> members) {
    return members.stream().map(Member::id).collect(Collectors.toSet());
  }
}
