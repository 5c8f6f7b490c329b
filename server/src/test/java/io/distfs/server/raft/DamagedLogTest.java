package io.distfs.server.raft;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.distfs.server.damage.MetadataDamage;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A log that a failing disk has changed costs its server, and no entry of the others. */
@Timeout(120)
class DamagedLogTest {
  @TempDir Path folder;

  @Test
  void leaderThatCannotReadAnEntryStopsSayingSoAndTheOthersGoOn() throws Exception {
    try (Group group = new Group(folder)) {
      Member late = group.others(group.leader()).getFirst();
      group.add(group.members(), "first");
      group.stop(late);
      for (int i = 0; i < 50; i++) { // more than a leader has at hand
        group.add(group.members(), "missed" + i);
      }
      Member leader = group.leader();
      group.awaitSame(leader, group.members());
      long damaged = leader.state().appliedIndex() - 30;
      Path log = new RaftFolder(folder.resolve("server-" + leader.id())).log();
      WalDamage.flip(log, damaged, 9);
      Member back = group.start(late.id());
      assertThat(leader.failure().get(30, SECONDS))
          .hasMessageContaining("entry " + damaged + " of the Raft log " + log.toAbsolutePath())
          .hasCauseInstanceOf(MetadataDamage.class);
      group.stop(leader);
      group.add(group.members(), "last");
      group.awaitSame(group.leader(), group.members());
      assertThat(back.state().words()).contains("missed0", "missed49", "last");
      assertThat(List.of(back.failure())).noneMatch(failure -> failure.isDone());
    }
  }
}
