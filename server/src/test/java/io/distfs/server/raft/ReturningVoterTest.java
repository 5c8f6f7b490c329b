package io.distfs.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.shared.id.ServerId;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ReturningVoterTest {
  @TempDir private Path folder;

  /** Servers 1 to 5 are configured, so that all have addresses; the group shrinks and grows. */
  @Test
  void voterThatMissedTheGrowthOfTheGroupVotesForAServerOutsideItsConfiguration() throws Exception {
    try (Group group = new Group(folder, 5)) {
      Member leader = group.leader();
      List<Member> others = group.others(leader);
      Member away = others.get(0);
      Member lost = others.get(1);
      Set<ServerId> all = leader.engine().voters();
      leader
          .engine()
          .reconfigure(new RaftGroup(Set.of(leader.id(), away.id(), lost.id()), Set.of()))
          .join();
      group.add(List.of(leader), "three");
      group.awaitSame(leader, List.of(away));
      group.stop(away);
      leader.engine().reconfigure(new RaftGroup(all, Set.of())).join();
      group.add(List.of(leader), "five");
      group.awaitSame(leader, group.members());
      leader.cut(true); // or it would hand over as it stops
      group.stop(leader);
      group.stop(lost);

      Member back = group.start(away.id());

      group.add(group.members(), "last");
      group.awaitSame(group.leader(), group.members());
      assertThat(back.state().words()).contains("three", "five", "last");
    }
  }
}
