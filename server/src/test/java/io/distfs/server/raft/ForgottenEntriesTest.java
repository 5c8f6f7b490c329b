package io.distfs.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.storage.io.ProtoBufFile;
import io.distfs.server.damage.MetadataDamage;
import io.distfs.server.wal.WriteAheadLog;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server returns without an entry that it has acknowledged, or with a damaged file. */
@Timeout(120)
class ForgottenEntriesTest {
  @TempDir private Path folder;

  private RaftFolder folderOf(Member member) {
    return new RaftFolder(folder.resolve("server-" + member.id()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itElectsNoServerThatLacksTheEntry(boolean isRestored) throws Exception {
    try (Group group = new Group(folder)) {
      group.add(group.members(), "first");
      group.awaitSame(group.leader(), group.members());
      Member lagging = group.others(group.leader()).getFirst();
      group.stop(lagging);
      group.add(group.members(), "acknowledged");
      Member holder = group.leader();
      Member forgetful = group.others(holder).getFirst();
      long index = holder.engine().logEnd();
      group.stop(holder);
      group.stop(forgetful);
      if (isRestored) {
        try (WriteAheadLog log = WriteAheadLog.open(folderOf(forgetful).log(), true)) {
          log.removeAfter(index - 1);
        }
      } else {
        damageAsAfterACrash(folderOf(forgetful).log(), index);
      }

      // The others hear the holder campaign, but it cannot win for now.
      Member slow = group.start(holder.id());
      slow.client().loseReplies(true);
      group.startPatient(forgetful.id(), Duration.ofSeconds(3)); // hears it on a busy machine too

      group.start(lagging.id());
      await()
          .during(Duration.ofSeconds(6))
          .atMost(Group.ELECTION_MAX)
          .until(() -> group.members().stream().noneMatch(member -> member.engine().isLeader()));
      slow.client().loseReplies(false);

      group.add(group.members(), "last");
      group.awaitSame(group.leader(), group.members());
      assertThat(slow.state().words()).contains("acknowledged");
    }
  }

  /** Only a clean stop cuts the zeros off the last file. */
  private static void damageAsAfterACrash(Path log, long index) throws IOException {
    WalDamage.flip(log, index, 9);
    try (Stream<Path> files = Files.list(log)) {
      for (Path file : files.toList()) {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
          open.setLength(16 << 20);
        }
      }
    }
  }

  @Test
  void everyFlippedBitInTheVoteOrTheListingIsNoticed() throws Exception {
    RaftFolder stopped;
    try (Group group = new Group(folder, 1)) {
      group.add(group.members(), "first");
      group.leader().engine().snapshot().join();
      stopped = folderOf(group.leader());
    }
    Path listing = stopped.snapshot(stopped.snapshotIndex()).resolve(SnapshotListing.FILE);
    for (Path file : List.of(stopped.vote(), listing)) {
      byte[] intact = Files.readAllBytes(file);
      for (int bit = 0; bit < intact.length * Byte.SIZE; bit++) {
        byte[] damaged = intact.clone();
        damaged[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
        Files.write(file, damaged, StandardOpenOption.WRITE);
        assertThatThrownBy(stopped::verify, "bit %d of %s", bit, file)
            .hasCauseInstanceOf(MetadataDamage.class);
      }
      Files.write(file, intact);

      ProtoBufFile ofOlderVersion = new ProtoBufFile(file.toString());
      assertThat(ofOlderVersion.save(ofOlderVersion.load(), false)).isTrue();
      stopped.verify();
    }
  }
}
