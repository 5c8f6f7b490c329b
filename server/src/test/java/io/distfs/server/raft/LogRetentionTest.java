package io.distfs.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class LogRetentionTest {
  private static final long MIB = 1 << 20;
  private static final long GIB = 1 << 30;

  @Test
  void logIsAsLargeAsTheStateWhileThereIsSpace() {
    assertThat(LogRetention.bytesFor(GIB, 100 * GIB)).isEqualTo(GIB);
    assertThat(LogRetention.bytesFor(17 * GIB, 100 * GIB)).isEqualTo(LogRetention.BYTES_MAX);
    assertThat(LogRetention.bytesFor(GIB, 3 * GIB)).isEqualTo(256 * MIB);
    assertThat(LogRetention.bytesFor(GIB, GIB)).isZero();
  }

  @Test
  void followerNeedsASnapshotOnlyIfItMissedMoreThanTheState(@TempDir Path folder) throws Exception {
    try (Group group = new Group(folder)) {
      group.members().forEach(member -> member.state().padSnapshots(20 * MIB));
      group.purgeLogs();
      assertThat(group.members()).allMatch(member -> member.state().prepared() == 3);

      assertThat(snapshotsLoadedAfterAnAbsence(group)).as("only its own").isEqualTo(1);
      assertThat(group.members()).allMatch(member -> member.filePieces() == 0);

      group.members().forEach(member -> member.state().padSnapshots(MIB));
      assertThat(snapshotsLoadedAfterAnAbsence(group)).isEqualTo(2);
    }
  }

  /** The leader sends no heartbeats while it reads them. */
  @Test
  void missedEntriesAreSentInSmallBatches(@TempDir Path folder) throws Exception {
    try (Group group = new Group(folder)) {
      Member late = group.others(group.leader()).getFirst();
      group.stop(late);
      String word = "x".repeat(1000);
      for (int i = 0; i < 200; i++) {
        group.add(group.members(), word);
      }

      Member back = group.start(late.id());
      group.awaitSame(group.leader(), List.of(back));

      assertThat(group.members())
          .extracting(member -> member.client().largestPayloadBytes() / word.length())
          .anyMatch(entries -> entries > 1)
          .allMatch(entries -> entries < 100);
    }
  }

  private static int snapshotsLoadedAfterAnAbsence(Group group) throws Exception {
    Member late = group.others(group.leader()).getFirst();
    group.stop(late);
    group.purgeLogs();
    group.leader().engine().snapshot().join(); // with nothing new, JRaft purges by another path
    Member back = group.start(late.id());
    group.awaitSame(group.leader(), List.of(back));
    return back.state().loaded();
  }
}
