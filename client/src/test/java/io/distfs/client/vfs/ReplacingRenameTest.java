package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.fake.FakeCluster;
import io.distfs.client.fake.HurriedClock;
import io.distfs.shared.fs.AttributeChange;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.libc.OpenFlags;
import io.distfs.shared.message.Command;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What takes another file's place has to be whole: the other may be the last good copy. Without
 * leases, since only then is unsent data given up at the deadline.
 */
class ReplacingRenameTest {
  private static final int HURRY = 10;

  private final FakeCluster cluster = new FakeCluster(3);
  private final HurriedClock clock = new HurriedClock();

  private static void rename(TestClient client) {
    client.vfs.rename(
        InodeId.ROOT, FileName.of("new"), InodeId.ROOT, FileName.of("old"), 0, Credentials.ROOT);
  }

  /** As a program does that does not look at what close(2) says. */
  private void loseWhatIsWritten(TestClient client, Vfs.OpenFile file) {
    clock.run(HURRY);
    cluster.faults =
        message ->
            message instanceof Command ? FakeCluster.Fault.LOSE_REQUEST : FakeCluster.Fault.NONE;
    assertThatThrownBy(() -> client.vfs.flush(file)).hasMessageContaining("ETIMEDOUT");
    clock.run(1);
    cluster.faults = _ -> FakeCluster.Fault.NONE;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFileThatHasLostBytesTakesNobodysPlace(boolean staysOpen) {
    try (TestClient client = TestClient.library(cluster, clock, 4 << 20)) {
      client.vfs.release(client.create("old"));
      InodeId good = client.lookup("old").inode();
      Vfs.OpenFile file = client.create("new");
      client.write(file, 0, TestClient.random(1, 1000));
      loseWhatIsWritten(client, file);
      if (!staysOpen) {
        client.vfs.release(file);
      }
      assertThatThrownBy(() -> rename(client)).hasMessageContaining("are lost");
      assertThat(client.lookup("old").inode()).isEqualTo(good);

      Vfs.OpenFile told = client.open("new");
      assertThatThrownBy(() -> client.vfs.sync(told, false)).hasMessageContaining("ETIMEDOUT");
      client.vfs.release(told);
      rename(client);
      assertThat(client.lookup("old").inode()).isNotEqualTo(good);
      if (staysOpen) {
        client.vfs.release(file);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void whatIsEmptiedAndWrittenAnewMayReplace(boolean byOpening) {
    try (TestClient client = TestClient.library(cluster, clock, 4 << 20)) {
      client.vfs.release(client.create("old"));
      Vfs.OpenFile file = client.create("new");
      client.write(file, 0, TestClient.random(1, 1000));
      loseWhatIsWritten(client, file);
      client.vfs.release(file);
      InodeId inode = client.lookup("new").inode();
      if (!byOpening) {
        client.vfs.setAttributes(inode, null, AttributeChange.ofSize(0), Credentials.ROOT);
      }
      int flags = 1 | (byOpening ? OpenFlags.O_TRUNC : 0);
      Vfs.OpenFile again = client.vfs.open(inode, flags, Credentials.ROOT);
      client.write(again, 0, TestClient.random(2, 1000));
      client.vfs.release(again);
      rename(client);
    }
  }

  @Test
  void aDamagedFileMayBeMovedAwayAndCopied() {
    try (TestClient client = TestClient.library(cluster, clock, 4 << 20)) {
      Vfs.OpenFile file = client.create("new");
      client.write(file, 0, TestClient.random(1, 1000));
      loseWhatIsWritten(client, file);
      Vfs.OpenFile copy = client.create("copy");
      assertThat(client.vfs.copyRange(file, 0, copy, 0, 10)).isLessThanOrEqualTo(10);
      client.vfs.release(copy);
      client.vfs.release(file);
      rename(client);
      assertThat(client.lookup("old").nlink()).isEqualTo(1);
    }
  }
}
