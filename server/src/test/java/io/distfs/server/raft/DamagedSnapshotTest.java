package io.distfs.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A snapshot that a failing disk has changed does not spread. */
@Timeout(120)
class DamagedSnapshotTest {
  /** JRaft's list of the files, and the one file with the words: one piece each. */
  private static final int PIECES = 2;

  @TempDir Path folder;

  @SuppressWarnings("NullAway.Init") // Set before each test.
  private Group group;

  @BeforeEach
  void start() {
    group = new Group(folder);
  }

  @AfterEach
  void close() {
    group.close();
  }

  private Path words(Member member) throws IOException {
    Path snapshots = new RaftFolder(folder.resolve("server-" + member.id())).snapshot();
    try (Stream<Path> files = Files.walk(snapshots)) {
      return files.filter(file -> file.endsWith("words")).findFirst().orElseThrow();
    }
  }

  @Test
  void truncatedSnapshotIsCopiedAgainAndNotInstalled() throws Exception {
    requireCopiedAgain(whole -> Arrays.copyOf(whole, whole.length / 2));
  }

  @Test
  void snapshotWithAFlippedBitIsCopiedAgainAndNotInstalled() throws Exception {
    requireCopiedAgain(
        whole -> {
          byte[] flipped = whole.clone();
          flipped[whole.length / 2] ^= 1;
          return flipped;
        });
  }

  @Test
  void snapshotThatLacksAFileDoesNotStopTheServerThatNeedsIt() throws Exception {
    Member late = stopAndPurge();
    Member leader = group.leader();
    Files.delete(words(leader));

    Member back = group.start(late.id());
    await().atMost(Group.ELECTION_MAX).until(() -> leader.filePieces() > PIECES);
    assertThat(leader.engine().snapshots().damaged()).isNotNull();
    group.add(List.of(leader), "next");
    leader.engine().snapshot().join();

    group.awaitSame(leader, List.of(back));
    assertThat(back.failure()).isNotDone();
  }

  private Member stopAndPurge() throws Exception {
    Member late = group.others(group.leader()).getFirst();
    group.add(group.members(), "first");
    group.stop(late);
    group.purgeLogs();
    return late;
  }

  private interface Damage {
    byte[] of(byte[] whole);
  }

  private void requireCopiedAgain(Damage damage) throws Exception {
    Member late = stopAndPurge();
    Member leader = group.leader();
    Path file = words(leader);
    byte[] whole = Files.readAllBytes(file);
    Files.write(file, damage.of(whole));
    Member back = group.start(late.id());
    await().atMost(Group.ELECTION_MAX).until(() -> leader.filePieces() > PIECES);
    assertThat(back.state().loaded()).isZero();
    Files.write(file, whole);
    group.awaitSame(leader, List.of(back));
    assertThat(back.state().loaded()).isEqualTo(1);
    assertThat(back.failure()).isNotDone();
  }
}
