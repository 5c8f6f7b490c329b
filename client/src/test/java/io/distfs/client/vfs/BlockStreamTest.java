package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distfs.client.fake.FakeCluster;
import io.distfs.shared.error.Errno;
import io.distfs.shared.message.BlockPiece;
import io.distfs.shared.message.Mutation;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A stream of blocks: which go into one command, and where the file ends if one is lost. Without
 * leases, since only then is unsent data given up at the deadline.
 */
class BlockStreamTest {
  private static final int BLOCK = 4 << 20;

  private final FakeCluster cluster = new FakeCluster(3);
  private final Trouble trouble = new Trouble(cluster);
  private final TestClient client = TestClient.library(cluster, trouble.clock, 4 << 20);

  @AfterEach
  void close() {
    trouble.end();
    client.close();
  }

  @Test
  void blocksThatCameToTheServersMeanwhileShareACommand() {
    byte[] bytes = TestClient.random(1, 5 * BLOCK);
    try (TestClient roomy = roomyClient()) {
      // A block may just not have heard of its own arrival: not every round shows it.
      for (int round = 0; round < 20 && mostBlocksOfACommand() < 2; round++) {
        Vfs.OpenFile file = roomy.create("f" + round);
        trouble.holdCommandsForBlocks(5);
        roomy.write(file, 0, bytes);
        roomy.vfs.sync(file, false);
        assertThat(roomy.read(file, 0, bytes.length)).isEqualTo(bytes);
        roomy.vfs.release(file);
        trouble.end();
      }
    }
    assertThat(mostBlocksOfACommand()).isGreaterThan(1);
  }

  @Test
  void ofBlocksThatShareARefusedCommandTheOthersAreCommitted() {
    byte[] bytes = TestClient.random(1, 5 * BLOCK);
    byte[] before = TestClient.random(2, 5 * BLOCK);
    try (TestClient roomy = roomyClient()) {
      Vfs.OpenFile file = roomy.create("f");
      roomy.write(file, 0, before);
      roomy.vfs.sync(file, false);
      cluster.refuse(
          write -> write.segments().stream().anyMatch(part -> part.offset() == 2 * BLOCK));
      trouble.holdCommandsForBlocks(5);
      roomy.write(file, 0, bytes);
      TestClient.assertErrno(Errno.EINVAL, () -> roomy.vfs.sync(file, false));
      roomy.vfs.sync(file, false);
      roomy.vfs.release(file);
    }
    System.arraycopy(before, 2 * BLOCK, bytes, 2 * BLOCK, BLOCK);
    Vfs.OpenFile file = client.open("f");
    assertThat(client.read(file, 0, bytes.length)).isEqualTo(bytes);
    client.vfs.release(file);
  }

  /** Else a copy that found no space would have zeros in its middle. */
  @Test
  void aFileEndsWhereBytesBehindItsEndWereLost() {
    byte[] bytes = TestClient.random(1, 5 * BLOCK + 1000);
    try (TestClient roomy = roomyClient()) {
      Vfs.OpenFile file = roomy.create("f");
      cluster.refuse(
          write -> write.segments().stream().anyMatch(part -> part.offset() == 2 * BLOCK));
      trouble.holdCommandsForBlocks(5);
      roomy.write(file, 0, bytes);
      TestClient.assertErrno(Errno.EINVAL, () -> roomy.vfs.sync(file, false));
      assertThat(roomy.vfs.getAttributes(file.inode()).size()).isEqualTo(2 * BLOCK);
      roomy.write(file, 2 * BLOCK + 5, new byte[] {1});
      roomy.vfs.sync(file, false);
      roomy.vfs.release(file);
    }
    assertThat(cluster.attributes(client.lookup("f").inode()).size()).isEqualTo(2 * BLOCK + 6);
  }

  @Test
  void aFileEndsWhereABlockCameToNoServerAndItsWriterHearsOfIt() {
    byte[] bytes = TestClient.random(1, 5 * BLOCK + 1000);
    try (TestClient roomy = roomyClient()) {
      Vfs.OpenFile file = roomy.create("f");
      Vfs.OpenFile other = roomy.open("f");
      cluster.faults =
          message ->
              message instanceof BlockPiece piece && piece.hint().fileOffset() == 2 * BLOCK
                  ? FakeCluster.Fault.LOSE_REQUEST
                  : FakeCluster.Fault.NONE;
      trouble.hurry();
      roomy.write(file, 0, bytes);
      await()
          .untilAsserted(
              () ->
                  TestClient.assertErrno(
                      Errno.ETIMEDOUT, () -> roomy.write(file, bytes.length, new byte[] {1})));
      trouble.end();
      roomy.write(other, 0, Arrays.copyOf(bytes, 10)); // it adds nothing behind what is lost
      roomy.vfs.release(other);
      TestClient.assertErrno(Errno.ETIMEDOUT, () -> roomy.vfs.sync(file, false));
      assertThat(cluster.attributes(file.inode()).size()).isEqualTo(2 * BLOCK);
      roomy.vfs.release(file);
    }
  }

  /** It was looked at before it waited for memory, which the loss has freed. */
  @Test
  void aWriteThatWaitedWhileBytesBeforeItWereLostDoesNotGoOnBehindThem() {
    byte[] bytes = TestClient.random(1, 16 * BLOCK);
    try (TestClient small = TestClient.library(cluster, trouble.clock, 4 * BLOCK)) {
      Vfs.OpenFile file = small.create("f");
      cluster.refuse(
          write -> write.segments().stream().anyMatch(part -> part.offset() == 2 * BLOCK));
      trouble.holdCommandsForBlocks(4); // then the buffer is full
      TestClient.assertErrno(Errno.EINVAL, () -> small.write(file, 0, bytes));
      TestClient.assertErrno(Errno.EINVAL, () -> small.vfs.sync(file, false));
      assertThat(cluster.attributes(file.inode()).size()).isEqualTo(2 * BLOCK);
      small.vfs.release(file);
    }
  }

  @Test
  void whatWasInALostCommandIsReportedAndNotThere() {
    try (TestClient roomy = roomyClient()) {
      Vfs.OpenFile file = roomy.create("f");
      trouble.loseCommands();
      roomy.write(file, 0, TestClient.random(1, 3 * BLOCK));
      TestClient.assertErrno(Errno.ETIMEDOUT, () -> roomy.vfs.sync(file, false));
      trouble.end();
      roomy.vfs.sync(file, false);
      assertThat(cluster.attributes(file.inode()).size()).isZero();
      roomy.vfs.release(file);
    }
  }

  private TestClient roomyClient() {
    return TestClient.library(cluster, trouble.clock, 32 << 20);
  }

  private int mostBlocksOfACommand() {
    return cluster.applied().stream()
        .mapToInt(m -> m instanceof Mutation.WriteData write ? write.blocks().size() : 0)
        .max()
        .orElse(0);
  }
}
